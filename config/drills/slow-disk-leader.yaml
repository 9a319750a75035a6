# Broker 1 leads orders-0 from the beginning. Its directory is behind FUSE; root is needed, and Python with fusepy.
name: slow-disk-leader
promise: >
  A leader whose disk needs a tenth of a second for each write and sync stays leader: acks are late, no leader or ISR
  changes, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: slow-disk, node: 1, delay: 100ms}
  - {at: 10s, do: restore-disk, node: 1}
length: 14s
expect:
  changes: 0
  unavailable-ms: {most: 15000}
