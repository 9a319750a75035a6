name: secure-certificate-expires
promise: >
  A leader whose certificate expires is replaced, nothing acknowledged is lost, and it returns without a restart when
  it gets a new certificate.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 1s, do: expire-certificate, node: leader of orders-0, as: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: elect, partition: orders-0, type: preferred}
  # The certificate expires now, while the broker leads again.
  - {after: 0s, do: await, until: isr-size, size: 2, partition: orders-0, within: 90s}
  - {after: 0s, do: await, until: acks}
  - {after: 2s, do: renew-certificate, node: victim}
  - {after: 0s, do: await, until: full-isr}
length: 25s
expect:
  unavailable-ms: {most: 20000}
