apiVersion: v1
kind: Service
metadata:
  name: {{ include "muster.name" . }}
  labels:
    {{- include "muster.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: {{ .Values.listener.port }}, targetPort: kafka}
    {{- range .Values.upstream.brokerIds }}
    - {name: broker-{{ int . }}, port: {{ add $.Values.listener.port 1 . }}, targetPort: {{ add 9093 . }}}
    {{- end }}
---
# A Service of its own, so that a load balancer never exposes the admin listener.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "muster.name" . }}-admin
  labels:
    {{- include "muster.labels" . | nindent 4 }}
    app.kubernetes.io/component: admin
spec:
  clusterIP: None
  # The metrics of a host that is not ready matter most.
  publishNotReadyAddresses: true
  selector:
    {{- include "muster.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: 9644, targetPort: admin}
{{- if .Values.metrics.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "muster.name" . }}
  labels:
    {{- include "muster.labels" . | nindent 4 }}
    {{- with .Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The alert rules expect the job "muster".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "muster.selector" . | nindent 6 }}
      app.kubernetes.io/component: admin
  endpoints:
    - port: admin
      {{- with .Values.admin.tokenSecret }}
      authorization:
        credentials: {name: {{ quote . }}, key: token}
      {{- end }}
{{- end }}
