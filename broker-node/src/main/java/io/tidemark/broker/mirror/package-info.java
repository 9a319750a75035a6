/**
 * Holds what a broker needs for its mirrors apart from the partitions: the files that lead to each source, the logins
 * there, and the progress that all leaders report.
 */
package io.tidemark.broker.mirror;
