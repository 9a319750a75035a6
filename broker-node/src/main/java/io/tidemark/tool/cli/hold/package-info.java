/** Lets one command of {@code tidemark cluster} at a time stop nodes, install versions or send keys, and runs rolls. */
package io.tidemark.tool.cli.hold;
