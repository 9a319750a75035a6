/**
 * Holds every guard against a behaviour of Ratis 3.3.1 that could lose an entry, or keep a controller from starting or
 * from being elected. Each guard says which behaviour that is, and a test fails without it. docs/internals/ratis-guards.md
 * lists them. Check each one against the source of a new Ratis before an upgrade.
 */
package io.tidemark.quorum.ratis.guard;
