/**
 * Surveys the members and their certificates for the status page and the metrics of {@code --watch}.
 * {@code QuorumOutlook} decides how many failures the cluster tolerates, and {@code CertificateExpiry} decides when a
 * certificate is a risk.
 */
package io.github.rollcall.etcdcluster.health;
