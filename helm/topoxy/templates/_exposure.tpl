{{/*
Fails if a gateway would give its clients more than the brokers do, unless a value asks for that. Topoxy makes the same
checks when it starts (ExposedListenerCheck), but by then Kubernetes may have stopped the previous pod.

Takes "Values" and "cluster", the gateway's entry of "clusters" with clusterSettings applied. Adds the settings that ask
for such a setup to "cluster", and prints nothing.
*/}}
{{- define "topoxy.exposure" -}}
{{- $errors := list -}}
{{- range list "credentials" "encryption" "proxyProtocol" "hiddenAddresses" -}}
{{- $errors = include (print "topoxy.exposure." .) $ | trim | append $errors -}}
{{- end -}}
{{- with compact $errors -}}
{{- fail (join "\n" .) -}}
{{- end -}}
{{- end }}

{{- define "topoxy.exposure.credentials" -}}
{{- $upstream := .cluster.upstream | default dict -}}
{{- $lent := "" -}}
{{- $needed := "shared" -}}
{{- if hasKey $upstream "client.credentials.file" -}}
{{- $lent = "upstream.clientCredentialsSecret" -}}
{{- else if $upstream.sasl -}}
{{- $lent = "upstream.sasl" -}}
{{- else if pick ($upstream.tls | default dict) "ssl.certificate.location" "ssl.keystore.location" "ssl.keystore.key" -}}
{{- $lent = "upstream.tls.clientSecret" -}}
{{- $needed = "shared-certificate" -}}
{{- end -}}
{{- if and $lent (not (has (get $upstream "client.login") (list "shared" $needed))) -}}
{{- if .Values.upstream.sharedLogin -}}
{{- $_ := set $upstream "client.login" $needed -}}
{{- else }}
{{ $lent }}: every client that the gateway admits would use these credentials, whatever the brokers allow the client itself: move Topoxy's credentials to upstream.commandConfig and let clients authenticate with SASL, or use mode: sidecar. If all clients are meant to share them, add --set upstream.sharedLogin=true
{{- end -}}
{{- end -}}
{{- end }}

{{/* The chart cannot read a client.properties, so it assumes TLS unless other values name the protocol. */}}
{{- define "topoxy.exposure.encryption" -}}
{{- $upstream := .cluster.upstream | default dict -}}
{{- $stated := get (get $upstream "client.properties" | default dict) "security.protocol" | default "" -}}
{{- $protocol := $stated | default (get .cluster "bootstrap.servers" | toString | regexFind "\\w+://") | upper -}}
{{- $hasTls := or (hasKey $upstream "tls") (and $protocol (not (contains "PLAINTEXT" $protocol))) -}}
{{- $isUnknown := and (not $hasTls) (not $protocol) (hasKey $upstream "command.config") -}}
{{- if .Values.tls.allowPlaintext -}}
{{- $_ := set .cluster "allow.plaintext" true -}}
{{- end -}}
{{- if and (or $hasTls $isUnknown) (not .Values.tls.enabled) (ne (get .cluster "allow.plaintext" | toString) "true") }}
tls.enabled: the gateway has no TLS although the brokers {{ if $hasTls }}do{{ else }}in upstream.commandConfig may have it{{ end }}, so passwords and records would cross the network unencrypted: set tls.enabled, or use mode: sidecar. If {{ if $isUnknown }}the brokers have no TLS either, or if {{ end }}something else protects this traffic, such as a service mesh, add --set tls.allowPlaintext=true
{{- end -}}
{{- end }}

{{- define "topoxy.exposure.proxyProtocol" -}}
{{- if and (has (get .cluster "proxy.protocol") (list "allowed" "required")) (not (get .cluster "proxy.protocol.trusted")) }}
clusterSettings: any client could claim another address in a PROXY header, and so evade the limits for its own: list your load balancers in proxy.protocol.trusted. If only they can connect, add --set 'clusterSettings.proxy\.protocol\.trusted={0.0.0.0/0,::/0}'
{{- end -}}
{{- end }}

{{- define "topoxy.exposure.hiddenAddresses" -}}
{{- if .Values.allowHiddenAddresses -}}
{{- $_ := set .cluster "allow.hidden.addresses" true -}}
{{- end -}}
{{- if ne (get .cluster "allow.hidden.addresses" | toString) "true" }}
allowHiddenAddresses: the brokers would see the gateway's IP address instead of each client's. An ACL that names a host would then apply to all of these clients or to none: use mode: sidecar, or if you have no such ACL, add --set allowHiddenAddresses=true
{{- end -}}
{{- end }}
