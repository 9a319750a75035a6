apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDNS: [10.88.0.1]
clusterDomain: cluster.local
# Only processes in the network namespace reach the kubelet.
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
# A renewed secret arrives within this time.
syncFrequency: 15s
# The rest leaves the machine alone.
cgroupsPerQOS: false
enforceNodeAllocatable: []
localStorageCapacityIsolation: false
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: 0
evictionHard: {memory.available: "0%"}
imageGCHighThresholdPercent: 100
volumePluginDir: /run/flex
