# Each step flips six bits on every replica: in offset, length, leader epoch, format, checksum and a record of a batch.
# A consumer finds the leader's damage, and the scrubber that of the followers.
name: disk-rot
promise: >
  Bits that flip in old segments of all replicas, each time in other records, are found and repaired under load: no
  consumer is given a wrong record, no leader or ISR changes, and nothing is lost.
cluster:
  settings:
    broker: {log.scrub.interval.ms: 5000}
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2, internal.segment.bytes: 16384}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
steps:
  - {at: 12s, do: rot, node: [1, 2, 3], partition: orders-0}
  - {at: 12s, do: await, until: repaired}
  - {after: 1s, do: rot, node: [1, 2, 3], partition: orders-0}
  - {after: 0s, do: await, until: repaired}
length: 25s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
