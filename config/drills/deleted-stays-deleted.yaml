# Broker 3 has the values of some keys and the records of an open transaction. While it is down, the keys are deleted and
# the transaction is aborted. Kafka's other replicas remove the tombstones and the marker before broker 3 has seen them.
name: deleted-stays-deleted
promise: >
  A replica that was down for longer than delete.retention.ms and then leads serves no deleted value and no aborted
  record, and the tombstones go once it is back.
cluster:
  settings:
    broker: {log.cleaner.backoff.ms: 500}
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  tables:
    - name: accounts
      assignment: [[3, 1, 2]]
      configs: {delete.retention.ms: 1000, segment.ms: 1000, min.cleanable.dirty.ratio: 0.01}
steps:
  - {at: 1s, do: fill-table, table: accounts}
  - {after: 0s, do: stop, node: 3}
  - {after: 1s, do: erase-table, table: accounts}
  - {after: 15s, do: start, node: 3}
  - {after: 0s, do: read-table, table: accounts}
length: 1s
expect-on-kafka:
  deleted-returned: {least: 1}
  aborted-returned: {least: 1}
