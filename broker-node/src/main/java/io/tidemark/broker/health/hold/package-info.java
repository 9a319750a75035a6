/** Finds out how far retention and the removal of tombstones may go in topics for which nobody has set them. */
package io.tidemark.broker.health.hold;
