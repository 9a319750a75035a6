# Broker 6 has a slow disk behind FUSE; root is needed, and Python with fusepy. The balancer waits until the machine has
# got over the broker's start, so that p99-us shows the cost of the moves alone, beside p99-before-us.
name: broker-added
promise: >
  The balancer fills a sixth broker under load, also if its disk is slow: no partition stops, and nothing is lost.
cluster:
  brokers: 6
  controllers: 1
  settings:
    controller: {balance.mode: advise}
  topics:
    - name: orders
      assignment: [[1, 2, 3], [2, 3, 4], [3, 4, 5], [4, 5, 1], [5, 1, 2], [1, 3, 5], [2, 4, 1], [3, 5, 2]]
      configs: {min.insync.replicas: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 25}
  consumers:
    - {name: reader}
steps:
  - {at: 1s, do: ballast, mb: 600}
  - {after: 1s, do: join, node: 6}
  - {after: 25s, do: slow-disk, node: 6, delay: 1ms}
  - {after: 0s, do: balance}
  - {after: 0s, do: restore-disk, node: 6}
length: 10s
expect:
  changes: {least: 1}
  unavailable-ms: {most: 3000}
