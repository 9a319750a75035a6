/** Watches an application's topics and groups from the side of the brokers, for a drill or a test. */
package io.tidemark.tool.watch;
