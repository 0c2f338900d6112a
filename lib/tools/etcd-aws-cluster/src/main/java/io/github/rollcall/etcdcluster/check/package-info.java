/**
 * Has the rows of {@code etcd-aws-cluster --check}. {@code GroupChecks} uses the observation and the decision of a real
 * run. {@code GroupRows} and {@code BackupRows} say which rows depend on which.
 */
package io.github.rollcall.etcdcluster.check;
