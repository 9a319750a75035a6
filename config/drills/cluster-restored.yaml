# Backups run every two seconds. In the end the last one is restored into a new cluster, and that is judged too.
name: cluster-restored
promise: >
  Backups go on while leaders, coordinators and the tool are killed. A new cluster gets every record up to the last
  backup at its offset, whole transactions, and group offsets that fit their results.
cluster:
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 3}
    - {name: shipments, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 30}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
steps:
  - {at: 0s, do: ballast, mb: 100, partitions: 1000}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: back-up}
  - {after: 1s, do: kill, node: leader of invoices-0, as: victim}
  - {after: 0s, do: back-up}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: kill-backup}
  - {after: 0s, do: back-up}
  - {after: 1s, do: kill, node: coordinator of billing, as: victim}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: back-up}
length: 20s
expect:
  restored: {least: 1000}
  cut-hold-ms: {most: 300}
