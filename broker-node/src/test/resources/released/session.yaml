# The drill of session.txt. It is as short as a drill with a fault can be, since only the fields of its report count.
# A paused leader always leaves a gap between two acks that is long enough for the report; a killed one may not.
name: session
promise: A paused leader loses no record.
cluster:
  topics:
    - {name: drilled, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
steps:
  - {at: 1s, do: pause, node: leader of drilled-0, as: victim}
  - {at: 1s, do: await, until: new-leader, partition: drilled-0}
  - {at: 1s, do: resume, node: victim}
length: 2s
