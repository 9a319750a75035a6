/** The commands {@code export}, {@code diff} and {@code apply}, which keep the topics, users and settings of a cluster in files. */
package io.tidemark.tool.cli.apply;
