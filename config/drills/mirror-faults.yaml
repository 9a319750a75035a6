# The active broker with the lowest id runs the driver, which copies topics, settings and the offsets of groups.
name: mirror-faults
promise: >
  A copy goes on within seconds after its leader or the driver is killed, and after its link was cut.
source: {ballast-mb: 100, ballast-partitions: 1000}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 2s, do: kill, node: 1}
  - {after: 3s, do: start, node: 1}
  - {after: 0s, do: await, until: full-isr}
  - {after: 2s, do: kill, node: leader of orders-0, as: victim}
  - {after: 3s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 2s, do: cut-link, for: 8s}
  - {after: 12s, do: verify-mirror}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  copy-pause-ms: {most: 3000}
  resets: 0
