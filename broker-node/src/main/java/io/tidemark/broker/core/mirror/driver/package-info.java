/**
 * The decisions of a mirror's driver, which copies everything except the records: topics, settings, ACLs, quotas and the
 * offsets of groups (M5). The package is pure. {@link io.tidemark.broker.core.mirror.driver.Driver} reaches both clusters and
 * the clocks through two interfaces, which a broker and the simulation implement.
 */
package io.tidemark.broker.core.mirror.driver;
