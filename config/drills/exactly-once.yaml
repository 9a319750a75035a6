# Two processors read orders, and write a result for each record to invoices and to shipments. Each transaction also
# commits the offsets of its inputs. A held transaction is open when its client or its coordinator dies.
name: exactly-once
promise: >
  Clients that read, process and write in transactions produce each result exactly once while brokers, coordinators and
  the clients themselves die: no transaction is torn, nothing aborted is read, and no transaction stays open.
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
    - {name: audit, from: orders, to: [invoices, shipments], abort-every: 7}
steps:
  - {at: 2s, do: await, until: commits}
  # The client dies at any moment, and then with an open transaction.
  - {after: 1s, do: crash-processor, processor: billing}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: hold-transaction, processor: billing}
  - {after: 0s, do: crash-processor, processor: billing}
  - {after: 0s, do: await, until: commits}
  # The coordinator dies at any moment.
  - {after: 1s, do: kill, node: coordinator of billing, as: victim}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  # The leader of a partition with results dies at any moment.
  - {after: 2s, do: kill, node: leader of invoices-0, as: victim}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  # Coordinator and client die together, with an open transaction.
  - {after: 2s, do: hold-transaction, processor: billing}
  - {after: 0s, do: kill, node: coordinator of billing, as: victim}
  - {after: 0s, do: crash-processor, processor: billing}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: victim}
length: 20s
expect:
  aborted: {least: 2}
