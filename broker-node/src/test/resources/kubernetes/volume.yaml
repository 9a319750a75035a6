---
apiVersion: v1
kind: PersistentVolume
metadata: {name: "@NAME@"}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Ti}
  local: {path: "@FOLDER@/data/@NAME@"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
