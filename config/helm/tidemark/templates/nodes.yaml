{{- $scheme := empty .Values.tls.secret | ternary "HTTP" "HTTPS" }}
{{- $formerId := print .Release.Namespace "/" .Release.Name | sha256sum | trunc 22 | quote }}
{{- $components := list }}
{{- range $set := include "tidemark.sets" . | fromYamlArray }}
{{- $components = append $components .component }}
{{- $role := get $.Values .component }}
{{- $labels := print (include "tidemark.labels" $) ", app.kubernetes.io/component: " .component }}
{{- $password := and (contains "controller" .roles) $.Values.adminPassword.secret }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ .name }}, labels: { {{- $labels }}}}
spec:
  serviceName: {{ $.Release.Name }}-nodes
  replicas: {{ .count }}
  ordinals: {start: {{ .first }}}
  # No controller is ready before the others run.
  podManagementPolicy: Parallel
  # A rolling update would stop one node of each rack at the same time.
  updateStrategy: {type: {{ empty .pool | ternary "RollingUpdate" "OnDelete" }}}
  selector: {matchLabels: { {{- $labels }}, tidemark/set: {{ .name }}}}
  template:
    metadata: {labels: { {{- $labels }}, tidemark/set: {{ .name }}}}
    spec:
      terminationGracePeriodSeconds: 120
      {{- with and (eq .component "broker") $.Values.serviceAccount }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      nodeSelector: {{ merge (dig "pool" "nodeSelector" dict $set) $role.nodeSelector | toJson }}
      tolerations: {{ include "tidemark.json" $role.tolerations }}
      {{- if $.Values.spread }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: { {{- $labels }}}}}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: { {{- $labels }}}}}}
      {{- end }}
      {{- include "tidemark.pod" $ | nindent 6 }}
        {{- with $password }}
        - {name: admin, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- with $.Values.monitoring.tokenSecret }}
        - {name: monitoring, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- range $.Values.volumes }}
        - {{ include "tidemark.json" . }}
        {{- end }}
      containers:
        - name: tidemark
          {{- include "tidemark.container" $ | nindent 10 }}
            {{- if $password }}
            - {name: admin, mountPath: /etc/tidemark/admin}
            {{- end }}
            {{- if $.Values.monitoring.tokenSecret }}
            - {name: monitoring, mountPath: /etc/tidemark/monitoring}
            {{- end }}
            {{- range $i, $_ := $role.disks }}
            - {name: disk-{{ $i }}, mountPath: {{ include "tidemark.disk" $i }}}
            {{- end }}
            {{- range $.Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            {{- with $.Values.clusterId }}
            - {name: CLUSTER_ID, value: {{ quote . }}}
            {{- end }}
            # The nodes draw the cluster's id and keep it on their volumes. With quorum.rpc=netty they take this one.
            - {name: TIDEMARK_FORMER_CLUSTER_ID, value: {{ $formerId }}}
            {{- if $password }}
            - {name: TIDEMARK_ADMIN_PASSWORD_FILE, value: /etc/tidemark/admin/password}
            {{- end }}
            {{- if eq .component "broker" }}
            - {name: TIDEMARK_BOOTSTRAP, value: "$(POD_NAME).{{ include "tidemark.domain" $ }}:9091"}
            - {name: TIDEMARK_COMMAND_CONFIG, value: /etc/tidemark/commands/client.properties}
            {{- range $id, $address := $.Values.external.hosts }}
            - {name: EXTERNAL_{{ $id }}, value: {{ quote $address }}}
            {{- end }}
            {{- end }}
            {{- include "tidemark.variables" (list $ $set) | trim | nindent 12 }}
          ports: [{name: health, containerPort: 10092}]
          resources: {requests: {cpu: {{ include "tidemark.text" $role.cpu | quote }}, memory: {{ $role.memory }}}, limits: {memory: {{ $role.memory }}}}
          # A blank controller opens its health port only when it has heard from the others.
          startupProbe: {httpGet: {path: /livez, port: health, scheme: {{ $scheme }}}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 300}
          livenessProbe: {httpGet: {path: /livez, port: health, scheme: {{ $scheme }}}, timeoutSeconds: 5, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /insyncz, port: health, scheme: {{ $scheme }}}, periodSeconds: 3, timeoutSeconds: 5}
          lifecycle:
            # A pod stays ready when its replicas fall out of sync, so the disruption budget does not see that.
            {{- $wait := `timeout 60 tidemark cluster safe-to-stop "$KAFKA_NODE_ID" --wait 50 --node-file /tmp/tidemark/node.properties` }}
            {{- if eq .component "broker" }}
            # Java and CoreDNS keep the old address of a returned broker for 30 s, and that broker takes over from this one.
            {{- $wait = printf "%s --settle 30" $wait }}
            {{- end }}
            preStop: {exec: {command: [sh, -c, {{ squote $wait }}]}}
  volumeClaimTemplates:
    {{- range $i, $size := $role.disks }}
    - metadata: {name: disk-{{ $i }}}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $size }}}}
        {{- with $role.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
    {{- end }}
{{- end }}
{{- range uniq $components }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $.Release.Name }}-{{ . }}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: { {{- include "tidemark.labels" $ }}, app.kubernetes.io/component: {{ . }}}}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ .Release.Name }}-commands}
data:
  client.properties: |
    # Commands in a broker's pod connect as the nodes do.
    {{- if .Values.tls.secret }}
    security.protocol=SSL
    config.providers=folder
    config.providers.folder.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
    ssl.keystore.type=PEM
    ssl.keystore.key=${folder:/etc/tidemark/tls:tls.key}
    ssl.keystore.certificate.chain=${folder:/etc/tidemark/tls:tls.crt}
    ssl.truststore.type=PEM
    ssl.truststore.location=/etc/tidemark/tls/ca.crt
    {{- end }}
