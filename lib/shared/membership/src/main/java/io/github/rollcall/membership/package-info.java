/** The syntax of lbmanager's keys, which the tools that read and write them share. */
package io.github.rollcall.membership;
