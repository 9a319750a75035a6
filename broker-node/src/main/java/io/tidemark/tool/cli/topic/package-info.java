/**
 * The subcommands of {@code tidemark topic}, which create, show, change, delete and restore topics.
 */
package io.tidemark.tool.cli.topic;
