apiVersion: v1
kind: Service
metadata:
  # The names of the nodes, such as torc-0.torc. Other nodes and cluster clients use them.
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name | quote }}}
spec:
  clusterIP: None
  # The nodes must find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app: {{ .Release.Name | quote }}}
  ports:
  {{- range $name, $port := include "torc.ports" . | fromYaml }}
  - {name: {{ $name }}, port: {{ $port }}}
  {{- end }}
  - {name: peers, port: 17001}
  - {name: gossip, port: 17001, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  # Any node that is ready. Plain clients and Sentinel clients use this name.
  name: {{ .Release.Name }}-clients
  labels: {app: {{ .Release.Name | quote }}}
spec:
  selector: {app: {{ .Release.Name | quote }}}
  ports:
  {{- range $name, $port := omit (include "torc.ports" . | fromYaml) "http" "cluster-clients" "tls-cluster" }}
  - {name: {{ $name }}, port: {{ $port }}}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  # This name has an address only while some pod is ready and not deleted. The hook preStop looks it up.
  name: {{ .Release.Name }}-ready
  labels: {app: {{ .Release.Name | quote }}}
spec:
  clusterIP: None
  selector: {app: {{ .Release.Name | quote }}}
  ports:
  - {name: clients, port: 7001}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {app: {{ .Release.Name | quote }}}
spec:
  podSelector:
    matchLabels: {app: {{ .Release.Name | quote }}}
  policyTypes: [Ingress]
  ingress:
  # Only the nodes reach the port for peers.
  - from:
    - podSelector:
        matchLabels: {app: {{ .Release.Name | quote }}}
    ports:
    - {port: 17001}
    - {port: 17001, protocol: UDP}
  # Clients and Prometheus need the password. To admit only some pods, add "from" here.
  - ports:
    {{- range $name, $port := include "torc.ports" . | fromYaml }}
    - {port: {{ $port }}}
    {{- end }}
