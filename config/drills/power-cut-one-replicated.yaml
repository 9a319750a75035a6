name: power-cut-one-replicated
like: power-cut-one
promise: >
  With log.durability=replicated, the loss of one machine's power loses nothing, and transactions stay whole.
cluster:
  settings:
    broker: {log.durability: replicated}
