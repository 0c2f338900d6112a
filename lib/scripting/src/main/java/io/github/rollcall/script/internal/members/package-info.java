/** The methods of the entry point that list the members of load balancers, take them out and put them back. */
package io.github.rollcall.script.internal.members;
