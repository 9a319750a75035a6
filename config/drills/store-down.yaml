# The store is a SeaweedFS. Every request to it loses its connection.
name: store-down
promise: >
  While the store is down, producers are as fast as before, and a broker with an empty disk rejoins. Uploads resume
  within 30 s after its return.
tier: {ballast-partitions: 1000, ballast-rate: 10}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
  topics:
    - {name: orders, partitions: 3, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 13s, do: fail-store}
  - {after: 12s, do: kill, node: leader of orders-0, as: victim}
  - {after: 0s, do: wipe, node: victim}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: ballast-in-sync}
  - {after: 0s, do: return-store}
  - {after: 0s, do: await, until: uploaded, within: 150s}
length: 5s
expect:
  usual-p99-us: any
  outage-p99-percent: {most: 120}
  resume-ms: {most: 30000}
  catch-up-ms: any
