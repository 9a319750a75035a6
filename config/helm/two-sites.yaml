# Values for a cluster that survives the loss of either of two sites (docs/operating/sites.md). Put in your zones, and
# install with the secrets of docs/operating/kubernetes.md:
#
#     helm install prod target/tidemark-chart.tgz --set image=YOURS,tls.secret=tls,adminPassword.secret=admin -f config/helm/two-sites.yaml

pools:
  - {rack: east, firstId: 1, brokers: 2, nodeSelector: {topology.kubernetes.io/zone: east}}
  - {rack: west, firstId: 11, brokers: 2, nodeSelector: {topology.kubernetes.io/zone: west}}

# The third controller needs a third place, but only a small machine: it decides which site goes on.
controllerRacks:
  - {rack: east, nodeSelector: {topology.kubernetes.io/zone: east}}
  - {rack: west, nodeSelector: {topology.kubernetes.io/zone: west}}
  - {rack: witness, nodeSelector: {topology.kubernetes.io/zone: witness}}

config:
  default.replication.factor: 4
  min.insync.racks: 2
  min.insync.racks.waive.ms: 10000
  # Groups, transactions and queues must survive too.
  offsets.topic.replication.factor: 4
  transaction.state.log.replication.factor: 4
  share.coordinator.state.topic.replication.factor: 4
