name: power-cut-one-fsync
like: power-cut-one
promise: >
  The promise of power-cut-one also holds without a journal, when each log syncs its own segment.
cluster:
  settings:
    broker: {log.durability: fsync, log.journal.bytes: 0}
