name: power-cut-standalone
like: power-cut-twenty
promise: >
  The promise of power-cut-twenty also holds for the single node of tidemark standalone.
cluster: {standalone: true, settings: {}}
