name: min-isr-change-under-load
promise: >
  min.insync.replicas can be raised and lowered under load, also while a broker is down; acks stop while it is not
  met, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: configure, topic: orders, set: {min.insync.replicas: 1}}
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 5s, do: configure, topic: orders, set: {min.insync.replicas: 3}}
  - {after: 4s, do: configure, topic: orders, set: {min.insync.replicas: 2}}
  - {at: 8s, do: await, until: acks}
  - {at: 10s, do: start, node: victim}
length: 15s
# Nothing may be acknowledged while three are asked for and two are there.
expect:
  unavailable-ms: {least: 2000, most: 20000}
expect-on-kafka:
  unavailable-ms: {least: 2000, most: 30000}
