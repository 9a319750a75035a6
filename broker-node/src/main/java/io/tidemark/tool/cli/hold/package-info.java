/** Lets one command of {@code tidemark cluster} at a time stop nodes, install versions or send keys. */
package io.tidemark.tool.cli.hold;
