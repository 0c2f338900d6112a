/** Counts failed requests on a small web fleet, whose load balancer is a real HAProxy that follows the stand-in for AWS. */
@NullMarked
package io.github.rollcall.harness.traffic;

import org.jspecify.annotations.NullMarked;
