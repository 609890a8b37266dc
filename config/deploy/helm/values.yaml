# The manual's page "Kubernetes" has examples. Every Secret named here must exist in the release's namespace.

image:
  # Required. No image is published, so build one from config/deploy/Dockerfile.
  repository: ""
  tag: ""  # the chart's appVersion by default
  digest: ""  # sha256:..., which takes the place of the tag
  pullPolicy: IfNotPresent
  pullSecrets: []

# More than one host needs a clusterName.
hosts: 1
# With a name, the hosts keep their state in the upstream's topic __muster_NAME and need no volume.
clusterName: ""

upstream:
  # Kafka brokers as HOST:PORT. Without any, the host runs its embedded broker.
  bootstrapServers: []
  securityProtocol: PLAINTEXT
  # The Service gets the port listener.port + 1 + ID for each. Leave it empty with listener.nodeHosts.
  brokerIds: []

listener:
  # The name and the port by which clients reach the Service. The name is NAME.NAMESPACE.svc by default.
  host: ""
  port: 9092
  # It must use SASL if, and only if, the upstream does.
  security: PLAINTEXT
  # A Secret with tls.crt and tls.key, for SSL and SASL_SSL.
  tlsSecret: ""
  # A Secret with ca.crt. Clients must then present a certificate of that CA.
  clientCaSecret: ""
  # A pattern such as b{node}.kafka.example.com serves all brokers on one port. It needs TLS.
  nodeHosts: ""
  # The addresses or ranges of load balancers that send a PROXY header.
  proxyProtocolFrom: []

peer:
  # Required with a clusterName: a Secret with tls.crt, tls.key and ca.crt. That CA must sign nothing else.
  tlsSecret: ""

admin:
  # A Secret with the key "token". Required with logins or ACLs. Without it, every pod can read the metrics and all groups.
  tokenSecret: ""

# Further Secrets. Each is mounted at /etc/muster/secrets/NAME, for the options to refer to.
secrets: []

# Further variables, volumes and mounts of the host's container, as Kubernetes writes them.
env: []
volumes: []
volumeMounts: []

# The [options] table of the configuration, with whole names as keys.
options: {}

# [[group]] tables, such as {match: ["billing-*"], config: {consumer.assignor.name: lag-aware}}. The first that sets a config wins.
groups: []

log:
  level: info
  format: json

assignors:
  # Any volume source, such as {persistentVolumeClaim: {claimName: assignors}}.
  volume: {}
  # [[plugin]] tables, whose paths start at the volume's root, such as {path: mine.so, isolation: process}.
  plugins: []

service:
  type: ClusterIP  # or LoadBalancer
  annotations: {}

metrics:
  # Adds prometheus.io annotations to the pods, unless admin.tokenSecret is set: they cannot carry a token.
  annotations: true
  # Needs the Prometheus operator. It sends the token of admin.tokenSecret.
  serviceMonitor:
    enabled: false
    labels: {}

# The volume of a host without a clusterName.
persistence:
  size: 10Gi
  storageClass: ""

# An existing service account. The pods never mount its token for Kubernetes' API.
serviceAccountName: ""
# The id of the pods' user, of its group and of the volumes' group. "auto" is 65532, except on OpenShift, which assigns the ids.
userId: auto

resources:
  requests:
    cpu: 500m
    memory: 512Mi
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
