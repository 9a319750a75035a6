/** Holds the messages that a broker sends, as JSON, to the tool that watches an application's topics and groups. */
package io.tidemark.common.watch;
