name: power-cut-twenty-xfs
like: power-cut-twenty
promise: >
  The promise of power-cut-twenty also holds on XFS.
cluster: {file-system: xfs}
