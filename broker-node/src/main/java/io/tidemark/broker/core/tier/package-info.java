/**
 * The rules of a tiered partition's leader, without I/O. {@code LeaderView} says what to upload and to delete, {@code
 * TierSchedule} which step comes next, and {@code StoreListing} what a listing of the store means.
 */
package io.tidemark.broker.core.tier;
