# The leader has written its objects, and its manifest reaches SeaweedFS only after its successor has committed.
name: uploader-paused
promise: >
  A leader that is paused in an upload changes nothing when it resumes, and a sweep removes its files.
tier: {ballast-partitions: 1000, ballast-rate: 10}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
      remote.log.sweep.interval.ms: 20000
  topics:
    - {name: orders, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 2s, do: note, node: leader of orders-0, as: zombie}
  - {after: 0s, do: await, until: uploaded, partition: orders-0}
  - {after: 0s, do: hold-upload, partition: orders-0}
  - {after: 0s, do: pause, node: zombie}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: uploaded, partition: orders-0}
  - {after: 0s, do: return-store}
  - {after: 0s, do: resume, node: zombie}
  - {after: 0s, do: await, until: ballast-in-sync}
length: 5s
expect:
  garbage: 0
