/** Records where backups come from, and orders them by that record instead of by the clocks of their hosts. */
package io.github.rollcall.etcdcluster.backup.internal.history;
