# Run this in its folder; docs/operating/your-application.md has the commands.
name: payments
promise: >
  The payments service loses and repeats nothing if its ledger crashes, a leader falls silent, or two brokers die.
application:
  programs:
    service: java Payments.java
    ledger: ${PYTHON:-python3} ledger.py
  topics:
    - {name: payments, partitions: 3}
    - {name: receipts}
    - {name: settlements}
  id: key
  check: ${PYTHON:-python3} reconcile.py
  max-wait: 10s
steps:
  - {at: 1s, do: kill-app, app: ledger, for: 1s}
  - {after: 12s, do: pause, node: leader of payments-0, as: silent}
  - {after: 20s, do: resume, node: silent}
  - {after: 0s, do: await, until: isr-size, size: 3, partition: payments-0}
  - {after: 3s, do: kill, node: followers of payments-0, as: dead}
  - {after: 3s, do: start, node: dead}
length: 40s
