# A zombie: it comes back in the belief that it leads.
name: leader-paused
promise: >
  A paused leader is replaced when its session expires; what it does when it resumes is not acknowledged, and it
  truncates records that no other replica has.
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
  - {at: 3s, do: pause, node: leader of orders-0, as: zombie}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: resume, node: zombie}
  - {at: 13s, do: await, until: explained, cause: "got no processor"}
length: 14s
expect:
  unavailable-ms: {most: 10000}
# The zombie tells any client what it last knew when it wakes up: seen from outside, leaders seem to go back and forth.
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 25000}
