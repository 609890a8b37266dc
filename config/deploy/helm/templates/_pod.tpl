{{/* The pod of a host, for both kinds of workload. */}}

{{- define "muster.pod" -}}
{{- /* Secrets by their directory below /etc/muster. */ -}}
{{- $secrets := dict -}}
{{- with .Values.listener.tlsSecret }}{{ $_ := set $secrets "listener" . }}{{ end -}}
{{- with .Values.listener.clientCaSecret }}{{ $_ := set $secrets "client-ca" . }}{{ end -}}
{{- with .Values.peer.tlsSecret }}{{ $_ := set $secrets "peer" . }}{{ end -}}
{{- with .Values.admin.tokenSecret }}{{ $_ := set $secrets "admin" . }}{{ end -}}
{{- range .Values.secrets }}{{ $_ := set $secrets (printf "secrets/%s" .) . }}{{ end -}}
metadata:
  labels:
    {{- include "muster.labels" . | nindent 4 }}
  annotations:
    checksum/config: {{ include "muster.config" . | sha256sum | quote }}
    {{- /* Annotations cannot make Prometheus send a token. */}}
    {{- if and .Values.metrics.annotations (not .Values.admin.tokenSecret) }}
    prometheus.io/scrape: "true"
    prometheus.io/port: "9644"
    {{- end }}
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: false
  # A host takes variables that start with MUSTER_ for its configuration.
  enableServiceLinks: false
  # The pause before the stop, and the longest shutdown.
  terminationGracePeriodSeconds: 35
  securityContext:
    runAsNonRoot: true
    {{- /* OpenShift refuses ids outside the namespace's range, and fills in those that are missing. */}}
    {{- $auto := ternary 0 65532 (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}
    {{- with .Values.userId | int64 | default $auto }}
    runAsUser: {{ . }}
    runAsGroup: {{ . }}
    fsGroup: {{ . }}
    {{- end }}
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- range $key, $value := pick .Values "nodeSelector" "tolerations" "affinity" }}
  {{- with $value }}
  {{ $key }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  {{- if .Values.clusterName }}
  topologySpreadConstraints:
    {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
    - topologyKey: {{ . }}
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "muster.selector" $ | nindent 10 }}
    {{- end }}
  {{- end }}
  containers:
    - name: muster
      {{- if .Values.image.digest }}
      image: {{ printf "%s@%s" .Values.image.repository .Values.image.digest | quote }}
      {{- else }}
      image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
      {{- end }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [serve, /etc/muster/config/muster.toml]
      {{- if or .Values.clusterName .Values.env }}
      env:
        {{- if .Values.clusterName }}
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: MUSTER_PEER_BIND
          value: 0.0.0.0:9645
        - name: MUSTER_PEER_ADVERTISED
          value: $(POD_IP):9645
        {{- end }}
        {{- with .Values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      ports:
        - {name: kafka, containerPort: 9092}
        - {name: admin, containerPort: 9644}
        {{- if .Values.clusterName }}
        - {name: peer, containerPort: 9645}
        {{- end }}
      # The admin listener opens only after the stored data, which may take minutes.
      startupProbe:
        httpGet: {path: /healthz, port: admin}
        periodSeconds: 2
        failureThreshold: 300
      livenessProbe:
        httpGet: {path: /healthz, port: admin}
        periodSeconds: 10
        timeoutSeconds: 5
      readinessProbe:
        httpGet: {path: /readyz, port: admin}
        periodSeconds: 2
        timeoutSeconds: 2
      {{- if .Values.clusterName }}
      # The Service must stop sending new clients here before the listener closes.
      lifecycle:
        preStop:
          exec:
            command: [sleep, "5"]
      {{- end }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      volumeMounts:
        - {name: config, mountPath: /etc/muster/config, readOnly: true}
        - {name: data, mountPath: /var/lib/muster}
        - {name: tmp, mountPath: /tmp}
        {{- if .Values.assignors.volume }}
        - {name: assignors, mountPath: /opt/muster/assignors, readOnly: true}
        {{- end }}
        {{- range $index, $directory := keys $secrets | sortAlpha }}
        - {name: secret-{{ $index }}, mountPath: /etc/muster/{{ $directory }}, readOnly: true}
        {{- end }}
        {{- with .Values.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: config
      configMap:
        name: {{ include "muster.name" . }}
    - {name: tmp, emptyDir: {}}
    {{- if .Values.clusterName }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- with .Values.assignors.volume }}
    - name: assignors
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- range $index, $directory := keys $secrets | sortAlpha }}
    - name: secret-{{ $index }}
      secret:
        secretName: {{ get $secrets $directory | quote }}
        defaultMode: 0440
    {{- end }}
    {{- with .Values.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}
