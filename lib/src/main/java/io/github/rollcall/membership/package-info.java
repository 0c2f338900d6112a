/**
 * The syntax of lbmanager's keys, shared by the tools that read and write them. This package does not need the AWS SDK.
 */
@NullMarked
package io.github.rollcall.membership;

import org.jspecify.annotations.NullMarked;
