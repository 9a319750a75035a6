# The store is a SeaweedFS. The drill needs 3 GB of free disk. The load runs alone at first, while Java compiles its code.
name: cold-read
promise: >
  With 30 ms for each GET, the first cold record arrives within 200 ms, and one partition gives 150 MB/s.
tier: {ballast-partitions: 1000}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
  topics:
    - {name: orders, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: read-cold, mb: 1070, delay: 30ms}
length: 5s
# Two cores that also run the store and the consumer miss the advisory bounds.
expect:
  changes: 0
  first-record-ms: {most: 200, advisory: true}
  cold-mb-per-s: {least: 150, advisory: true}
  local-mb-per-s: any
  puts-per-gib: {least: 16, most: 35}
  gets-per-gib: {least: 16, most: 160}
  cpu-ms-per-gb: {most: 4000, advisory: true}
