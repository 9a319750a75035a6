# All pods share one machine.
spread: false
external:
  type: NodePort
  hosts: {1: "10.88.0.1:30001", 2: "10.88.0.1:30002", 3: "10.88.0.1:30003", 4: "10.88.0.1:30004"}
