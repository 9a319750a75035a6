/**
 * The program behind {@code cluster.sh secure}, {@code operator} and {@code user} (U7). It works from the cluster's secret
 * and from the nodes' folders, which the script fetches and sends, and reaches the nodes only as a client does.
 */
package io.tidemark.tool.secure;
