# The only replica of receipts-0 is restarted cleanly, and a transaction commits meanwhile. Kafka's coordinator skips
# the marker of a partition without a leader (KAFKA-20734). The records stay open there, and the abort of the next
# transaction takes them along.
name: commit-without-leader
promise: >
  A transaction that commits while one of its partitions has no leader is read completely when the leader is back, even
  if the next transaction aborts.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
    - {name: invoices, assignment: [[2, 1, 3]]}
    - {name: receipts, assignment: [[3]], configs: {min.insync.replicas: 1}}
workload:
  producers:
    - {name: steady, acks: all, rate: 30}
  processors:
    - {name: billing, from: orders, to: [invoices, receipts]}
keeps: {replicas: none}
steps:
  - {at: 1s, do: await, until: commits}
  - {after: 0s, do: hold-transaction, processor: billing}
  - {after: 0s, do: stop, node: leader of receipts-0, as: victim}
  - {after: 0s, do: await, until: no-leader, partition: receipts-0}
  - {after: 1s, do: commit-transaction, processor: billing}
  - {after: 2s, do: start, node: victim}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: hold-transaction, processor: billing}
  - {after: 0s, do: abort-transaction, processor: billing}
length: 10s
