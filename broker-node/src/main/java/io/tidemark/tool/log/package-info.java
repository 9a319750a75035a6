/** The tool behind {@code scripts/log.sh}: reads the logs of partitions from the files of brokers. */
package io.tidemark.tool.log;
