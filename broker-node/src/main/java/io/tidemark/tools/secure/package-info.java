/**
 * The program behind {@code cluster.sh secure} and {@code cluster.sh user} (U7). It keeps the issuers, certificates and
 * passwords of a cluster on the operator's machine, and reaches the nodes only as a client does.
 */
package io.tidemark.tools.secure;
