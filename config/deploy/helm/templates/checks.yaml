{{- /* Refuses the mistakes that involve several values. values.schema.json checks each value alone. */ -}}
{{- $listener := .Values.listener -}}
{{- $upstream := .Values.upstream -}}
{{- $tls := hasSuffix "SSL" $listener.security -}}

{{- if not .Values.image.repository -}}
  {{- fail "set image.repository to an image that was built from config/deploy/Dockerfile" -}}
{{- end -}}
{{- if contains "@" .Values.image.repository -}}
  {{- fail "image.repository must not contain a digest; set image.digest" -}}
{{- end -}}
{{- if and (gt (int .Values.hosts) 1) (not .Values.clusterName) -}}
  {{- fail "several hosts need a clusterName, or each would coordinate every group" -}}
{{- end -}}
{{- if ne (empty .Values.clusterName) (empty .Values.peer.tlsSecret) -}}
  {{- fail "clusterName and peer.tlsSecret need each other; whoever reaches a peer port without TLS can change any group" -}}
{{- end -}}
{{- if eq $tls (empty $listener.tlsSecret) -}}
  {{- fail "set listener.tlsSecret if, and only if, listener.security is SSL or SASL_SSL" -}}
{{- end -}}
{{- if and (not $tls) (or $listener.clientCaSecret $listener.nodeHosts) -}}
  {{- fail "listener.clientCaSecret and listener.nodeHosts need listener.security SSL or SASL_SSL" -}}
{{- end -}}
{{- if and (eq .Values.service.type "LoadBalancer") (not $listener.host) -}}
  {{- fail "set listener.host to the name by which clients outside Kubernetes reach the Service" -}}
{{- end -}}
{{- if ne (empty .Values.assignors.volume) (empty .Values.assignors.plugins) -}}
  {{- fail "assignors.volume and assignors.plugins need each other" -}}
{{- end -}}

{{- if $upstream.bootstrapServers -}}
  {{- if eq (empty $upstream.brokerIds) (empty $listener.nodeHosts) -}}
    {{- fail "set either upstream.brokerIds, for a port per broker, or listener.nodeHosts, for one port" -}}
  {{- end -}}
  {{- if ne (hasPrefix "SASL" $listener.security) (hasPrefix "SASL" $upstream.securityProtocol) -}}
    {{- fail "listener.security and upstream.securityProtocol must both use SASL, or neither" -}}
  {{- end -}}
{{- else if or .Values.clusterName $upstream.brokerIds $listener.nodeHosts (ne $upstream.securityProtocol "PLAINTEXT") -}}
  {{- fail "clusterName, listener.nodeHosts and the values under upstream need upstream.bootstrapServers" -}}
{{- end -}}
{{- range $upstream.brokerIds -}}
  {{- if or (has (add 9093 .) (list (int64 9644) (int64 9645))) (gt (add $listener.port 1 .) 65535) -}}
    {{- fail (printf "there is no port for broker %d; use listener.nodeHosts" (int .)) -}}
  {{- end -}}
{{- end -}}

{{- /* A host would make a token of its own, which differs by pod and which no monitor has. */ -}}
{{- $logins := or (hasPrefix "SASL" $listener.security) $listener.clientCaSecret -}}
{{- range list "upstream.sasl.username" "upstream.ssl.certificate.location" -}}
  {{- $logins = or $logins (get $.Values.options .) -}}
{{- end -}}
{{- $acls := not (has (get .Values.options "authorizer.class.name") (list "" "none")) -}}
{{- if and (or $logins $acls) (not .Values.admin.tokenSecret) -}}
  {{- fail "with logins or ACLs, set admin.tokenSecret to a Secret with the key 'token', since the admin listener shows every group" -}}
{{- end -}}

{{- /* The rendered pod has both the chart's own entries and the further ones. */ -}}
{{- $pod := (include "muster.pod" . | fromYaml).spec -}}
{{- $container := first $pod.containers -}}
{{- $taken := ternary (list "volumes: data") list (empty .Values.clusterName) -}}
{{- range $kind, $entries := dict "env" $container.env "volumes" $pod.volumes "volumeMounts" $container.volumeMounts -}}
  {{- range $entries -}}
    {{- $key := printf "%s: %s" $kind (.mountPath | default .name | clean) -}}
    {{- if has $key $taken -}}
      {{- fail (printf "%s is given twice, or the chart sets it itself" $key) -}}
    {{- end -}}
    {{- $taken = append $taken $key -}}
  {{- end -}}
{{- end -}}
{{- $mounted := list -}}
{{- range .Values.volumeMounts -}}
  {{- $mounted = append $mounted .name -}}
  {{- if not (has (printf "volumes: %s" .name) $taken) -}}
    {{- fail (printf "volumeMounts refers to the volume %s, so add that to volumes" .name) -}}
  {{- end -}}
{{- end -}}
{{- range .Values.volumes -}}
  {{- if not (has .name $mounted) -}}
    {{- fail (printf "the volume %s is not used, so add it to volumeMounts" .name) -}}
  {{- end -}}
{{- end -}}

{{- $own := dict "cluster.name" "clusterName" "upstream.bootstrap.servers" "upstream.bootstrapServers" "upstream.security.protocol" "upstream.securityProtocol" -}}
{{- range $name, $value := .Values.options -}}
  {{- if hasKey $own $name -}}
    {{- fail (printf "set %s in place of the option %s" (get $own $name) $name) -}}
  {{- end -}}
  {{- $secret := regexFind "^/etc/muster/secrets/[^/]+" (toString $value) -}}
  {{- if and $secret (not (has (base $secret) $.Values.secrets)) -}}
    {{- fail (printf "the option %s refers to the Secret %s, so add that to secrets" $name (base $secret)) -}}
  {{- end -}}
{{- end -}}
