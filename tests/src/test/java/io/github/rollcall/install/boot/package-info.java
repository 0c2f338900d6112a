/** Boots the published user data in guests that run their own systemd, cloud-init and apt. */
package io.github.rollcall.install.boot;
