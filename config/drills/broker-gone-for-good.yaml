name: broker-gone-for-good
promise: >
  A broker that stays away is replaced under load, so that the partitions survive the loss of another one; transactions
  stay whole, and nothing is lost.
cluster:
  brokers: 4
  controllers: 1
  settings:
    controller: {balance.replace.after.ms: 5000}
  topics:
    - {name: orders, partitions: 4, configs: {min.insync.replicas: 2}}
    - {name: invoices, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 7}
steps:
  - {at: 5s, do: kill, node: 2}
  - {after: 0s, do: balance}
  - {after: 0s, do: await, until: full-isr}
  - {after: 1s, do: kill, node: 3}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: await, until: commits}
length: 10s
expect:
  unavailable-ms: {most: 6000}
