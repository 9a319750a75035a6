/**
 * Implements the interfaces of {@code broker.storage.io} on a real disk: files through FileChannel, the offset index in
 * RocksDB, and the id of the running boot. Only this package may use RocksDB, and no rule about logs belongs here.
 */
package io.tidemark.broker.storage.disk;
