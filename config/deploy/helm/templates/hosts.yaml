apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "muster.name" . }}
  labels:
    {{- include "muster.labels" . | nindent 4 }}
data:
  muster.toml: |
    {{- include "muster.config" . | nindent 4 }}
---
apiVersion: apps/v1
kind: {{ if .Values.clusterName }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  name: {{ include "muster.name" . }}
  labels:
    {{- include "muster.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.hosts }}
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
  template:
    {{- include "muster.pod" . | nindent 4 }}
  {{- if .Values.clusterName }}
  # One host at a time, and each new one has loaded its shards before the next stops.
  minReadySeconds: 10
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  {{- else }}
  serviceName: {{ include "muster.name" . }}-admin
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
{{- if gt (int .Values.hosts) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "muster.name" . }}
  labels:
    {{- include "muster.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  # No host is ready while the upstream is down, and that must not block a node's drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
{{- end }}
