name: power-cut-majority-fsync
like: power-cut-majority
promise: >
  The promise of power-cut-majority also holds without a journal, when each log syncs its own segment.
cluster:
  settings:
    broker: {log.durability: fsync, log.journal.bytes: 0}
