{{- $labels := include "tidemark.labels" . }}
# Gives each pod its host name. The other nodes must reach a pod before it can become ready.
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-nodes}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: { {{- $labels }}}, ports: [{name: health, port: 10092}]}
---
# Serves the clients' bootstrap, and the console, which knows a browser's login only on one broker.
apiVersion: v1
kind: Service
metadata: {name: {{ quote .Release.Name }}}
spec:
  sessionAffinity: ClientIP
  selector: { {{- $labels }}, app.kubernetes.io/component: broker}
  ports: [{name: clients, port: 9092}, {name: console, port: 13092}]
{{- $external := .Values.external }}
{{- if $external.hosts }}
{{- range $id, $pod := include "tidemark.pods" (list . "broker") | fromYaml }}
{{- $port := get $external.hosts $id | required (print "external.hosts needs the address of broker " $id) | splitList ":" | last }}
---
# A broker can lead partitions before it is ready.
apiVersion: v1
kind: Service
metadata: {name: {{ $pod }}, annotations: {{ toJson $external.annotations }}}
spec:
  type: {{ $external.type }}
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $pod }}}
  ports: [{name: external, port: {{ $port }}, targetPort: 9094{{ if eq $external.type "NodePort" }}, nodePort: {{ $port }}{{ end }}}]
{{- end }}
{{- end }}
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ quote .Release.Name }}}
spec:
  podSelector: {matchLabels: { {{- $labels }}}}
  ingress:
    - from: [{podSelector: {matchLabels: { {{- $labels }}}}}]
    - ports: [{port: 9092}, {port: 9094}, {port: 13092}]
    - ports: [{port: 10092}]
      from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote .Values.monitoring.namespace }}}}}]
{{- end }}
