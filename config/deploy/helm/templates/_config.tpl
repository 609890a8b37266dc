{{/* The configuration file. JSON's strings, numbers and lists are also TOML's. */}}

{{- define "muster.config" -}}
[host]
data_dir = "/var/lib/muster/data"

[log]
level = {{ toJson .Values.log.level }}
format = {{ toJson .Values.log.format }}

[listener]
bind = "0.0.0.0:9092"
advertised = {{ include "muster.advertised" . | toJson }}
{{- with .Values.listener }}
security = {{ toJson .security }}
{{- if .tlsSecret }}
certificate = "/etc/muster/listener/tls.crt"
key = "/etc/muster/listener/tls.key"
{{- end }}
{{- if .clientCaSecret }}
client_ca = "/etc/muster/client-ca/ca.crt"
{{- end }}
{{- with .nodeHosts }}
node_hosts = {{ toJson . }}
{{- end }}
{{- with .proxyProtocolFrom }}
proxy_protocol_from = {{ toJson . }}
{{- end }}
{{- end }}

[admin]
bind = "0.0.0.0:9644"
{{- if .Values.admin.tokenSecret }}
token_file = "/etc/muster/admin/token"
{{- end }}
{{- if .Values.clusterName }}

# The pod's environment has this listener's addresses.
[peer]
certificate = "/etc/muster/peer/tls.crt"
key = "/etc/muster/peer/tls.key"
ca = "/etc/muster/peer/ca.crt"
{{- end }}
{{- range .Values.assignors.plugins }}

[[plugin]]
path = {{ toJson (printf "/opt/muster/assignors/%s" .path) }}
{{- range $key, $value := omit . "path" }}
{{ $key }} = {{ toJson $value }}
{{- end }}
{{- end }}
{{- range .Values.groups }}

[[group]]
match = {{ toJson .match }}
{{- range $name, $value := .config }}
config.{{ toJson $name }} = {{ toJson $value }}
{{- end }}
{{- end }}

[options]
{{- with .Values.upstream.bootstrapServers }}
"upstream.bootstrap.servers" = {{ toJson . }}
"upstream.security.protocol" = {{ toJson $.Values.upstream.securityProtocol }}
{{- end }}
{{- with .Values.clusterName }}
"cluster.name" = {{ toJson . }}
{{- end }}
{{- range $name, $value := .Values.options }}
{{ toJson $name }} = {{ toJson $value }}
{{- end }}
{{- end -}}
