name: power-cut-all-fsync
like: power-cut-all
promise: >
  The promise of power-cut-all also holds without a journal, when each log syncs its own segment.
cluster:
  settings:
    broker: {log.durability: fsync, log.journal.bytes: 0}
