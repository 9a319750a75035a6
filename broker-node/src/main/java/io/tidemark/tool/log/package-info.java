/** The command {@code tidemark log}: reads the logs of partitions from the files of brokers. */
package io.tidemark.tool.log;
