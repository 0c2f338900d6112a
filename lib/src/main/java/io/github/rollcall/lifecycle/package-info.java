/** Follows the notices of EC2 and Auto Scaling, and completes lifecycle hooks. */
package io.github.rollcall.lifecycle;
