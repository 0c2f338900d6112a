/** Defines the runs that record the classes for a class archive. */
package io.github.rollcall.install.internal.training;
