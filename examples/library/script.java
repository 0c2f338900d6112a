///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// This file's name becomes the name of a class, so it cannot contain a hyphen.
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.22.0

import io.github.rollcall.script.Rollcall;
import org.jspecify.annotations.NullMarked;

/** Lists the members of the given load balancers, such as tg/api, or of all. AWS_PROFILE selects the account. */
@NullMarked
void main(String... args) {
    try (Rollcall rc = Rollcall.open()) {
        for (String balancer : args.length > 0 ? List.of(args) : rc.balancers()) {
            rc.members(balancer).forEach(IO::println);
        }
    }
}
