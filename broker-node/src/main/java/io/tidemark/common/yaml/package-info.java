/** Reads the YAML files of users, and names the file and the line of each mistake. */
package io.tidemark.common.yaml;
