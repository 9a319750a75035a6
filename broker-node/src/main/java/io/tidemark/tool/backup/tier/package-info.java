/**
 * Reads the store of a cold tier from outside the brokers: to verify it, to adopt its manifests, or to restore from it.
 */
package io.tidemark.tool.backup.tier;
