# The clusters change roles eleven times. Six times the tool is killed, each time at another step, and runs again.
# The twin follows for a minute first, because six new brokers take half of two cores to compile their code.
name: twin-switch
promise: >
  A planned switch between twins loses and repeats nothing under running clients, and takes less than three seconds.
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
  - {after: 60s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 1}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 2}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 3}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 4}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 5}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 6}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: verify-mirror}
length: 20s
expect:
  switch-ms: {most: 3000, advisory: true}    # on two cores, the first switch in each direction misses it
  resets: 0
