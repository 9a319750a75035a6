name: power-cut-standalone-xfs
like: power-cut-twenty
promise: >
  The promise of power-cut-twenty also holds for the single node of tidemark standalone on XFS.
cluster: {standalone: true, settings: {}, file-system: xfs}
