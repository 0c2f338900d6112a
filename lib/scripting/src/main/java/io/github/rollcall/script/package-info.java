/**
 * The entry point for operators' scripts and for JShell.
 *
 * <pre>{@code
 * var rc = Rollcall.open();
 * rc.unhealthy("tg/api").forEach(System.out::println);
 * rc.takeOut("i-0123456789abcdef0");
 * rc.run("./repair", "i-0123456789abcdef0");
 * rc.putBack("i-0123456789abcdef0");
 * }</pre>
 *
 * <p>{@link io.github.rollcall.script.Rollcall} has all methods, and the records are their results.
 *
 * <p>The rules of {@code takeOut}, {@code whileOut} and {@code putBack} are in the package {@code maintenance.turn}.
 */
package io.github.rollcall.script;
