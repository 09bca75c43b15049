# docs/start/install.md explains the chart. All objects have the name of the release.

# Push the image of mvn -Ppackages verify to your registry, and name it here.
image: torc:0.7.0-SNAPSHOT
imagePullSecrets: []

# A greater number adds nodes. Before you choose a smaller one, read docs/operate/topology.md.
replicas: 3
# So many pods found the cluster, or restore it. Do not change it later.
founders: 3

# An existing Secret; empty for the name of the release. Each of its keys becomes a variable. It needs TORC_REQUIREPASS
# and TORC_CLUSTER_SECRET, and for S3 also TORC_BACKUP_ACCESS_KEY and TORC_BACKUP_SECRET.
secret: ""
serviceAccountName: ""

# Any keys of docs/reference/configuration.md, such as {engine.fsync: always}.
settings: {}

# How long the DNS of the cluster keeps the former address of a pod. A new pod is ready 15 s after that, at the earliest.
dnsCacheSeconds: 30

# How long a deleted pod keeps serving at most, while another node is down and its stop would take a majority.
# Keep it well below the terminationGracePeriod of a Karpenter NodePool: docs/start/install.md.
stopWaitSeconds: 43200

resources:
  requests: {cpu: "1", memory: 1536Mi}
  limits: {memory: 1536Mi}

storage:
  size: 20Gi
  className: ""

# Whether no two pods share a machine: preferred or required.
antiAffinity: preferred
nodeSelector: {}
tolerations: []

# Spreads the pods evenly over the zones, and the replicas of each key with them. A node reads its zone from the pod's
# label topology.kubernetes.io/zone, which needs the feature PodTopologyLabelsAdmission.
zones: false

sentinel:
  # redis-py needs its name here.
  names: [mymaster, torc]

tls:
  # An existing Secret with tls.crt, tls.key and ca.crt, as cert-manager makes it; empty for no TLS.
  secret: ""
  # With optional, clients with TLS have ports of their own, 4000 above the others.
  clients: required
  # A running cluster goes through optional: docs/operate/security.md.
  peers: required

backup:
  # s3://BUCKET/PREFIX
  target: ""
  # Or an existing claim that all pods can mount (ReadWriteMany).
  claim: ""
  # These are the keys of backup in docs/reference/configuration.md. Empty ones have their defaults.
  endpoint: ""
  region: ""
  every: ""
  at: ""
  keep: ""
  restore: ""

# A PodMonitor and the alert rules, for the Prometheus Operator. The Secret then needs MONITORING_USER and
# MONITORING_PASSWORD, of a user that may send INFO.
monitoring:
  enabled: false
  labels: {}
