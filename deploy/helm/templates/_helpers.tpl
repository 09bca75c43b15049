{{/* The ports of clients and Prometheus, by their names. */}}
{{- define "torc.ports" -}}
{clients: 7001, http: 8001, cluster-clients: 9001, sentinel: 27001
{{- if and .Values.tls.secret (eq .Values.tls.clients "optional") }}, tls-clients: 11001, tls-cluster: 13001, tls-sentinel: 31001{{ end -}}
}
{{- end }}

{{- define "torc.secret" }}{{ .Values.secret | default .Release.Name }}{{ end }}

{{/* helm upgrade --reuse-values gives no value that the installed chart lacked. The function default would replace 0. */}}
{{- define "torc.stopWait" }}{{ ternary .Values.stopWaitSeconds 43200 (hasKey .Values "stopWaitSeconds") | int }}{{ end }}

{{/* The options of a command that asks the node of its own pod. */}}
{{- define "torc.tls" }}
{{- if and .Values.tls.secret (eq .Values.tls.clients "required") }} --tls --cacert /tls/ca.crt --cert /tls/tls.crt --key /tls/tls.key{{ end }}
{{- end }}

{{/* Not empty if the port http has TLS. */}}
{{- define "torc.https" }}
{{- if has (get (.Values.settings | default dict) "tls.http" | toString | lower) (list "yes" "true" "on") }}yes{{ end }}
{{- end }}

{{/* The keys of the configuration, as variables. Services need some seconds to notice that a pod stops. */}}
{{- define "torc.settings" }}
{{- $seeds := list }}
{{- range until (int .Values.founders) }}
{{- $seeds = append $seeds (printf "%s-%d.%s:7001" $.Release.Name . $.Release.Name) }}
{{- end }}
{{- $all := dict "client.stop-delay" "10s" "cluster.expect" .Values.founders "cluster.seeds" $seeds "sentinel.names" .Values.sentinel.names }}
{{- range $key, $value := omit .Values.backup "claim" }}
{{- if ne (toString $value) "" }}{{ $_ := set $all (print "backup." $key) $value }}{{ end }}
{{- end }}
{{- if and .Values.backup.claim .Values.backup.target }}{{ fail "only one of backup.target and backup.claim is allowed" }}{{ end }}
{{- if .Values.backup.claim }}{{ $_ := set $all "backup.target" "/backup" }}{{ end }}
{{- if .Values.tls.secret }}
{{- $_ := merge $all (dict "tls.cert-file" "/tls/tls.crt" "tls.key-file" "/tls/tls.key" "tls.ca-cert-file" "/tls/ca.crt") }}
{{- $_ := merge $all (dict "tls.port" (ternary "7001" "auto" (eq .Values.tls.clients "required")) "tls.peers" .Values.tls.peers) }}
{{- end }}
{{- range $key, $value := mergeOverwrite $all .Values.settings }}
{{- if kindIs "map" $value }}{{ fail (printf "settings.%s is not allowed; allowed: whole keys, such as \"engine.fsync\"" $key) }}{{ end }}
- name: TORC_{{ $key | upper | replace "." "_" | replace "-" "_" }}
  value: {{ ternary (toJson $value) (join "," $value) (kindIs "float64" $value) | quote }}
{{- end }}
{{- end }}
