# docs/operate/kubernetes.md explains these values and the Secrets that they name.

image:
  # Required: where you pushed the image of deploy/Dockerfile.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Pods. Before you lower the number, remove the last ones with `themis-admin remove-node`.
nodes: 3
# Server processes in each pod.
processes: 1

# Whether `helm install` founds the cluster. An upgrade does only if that has not succeeded yet, or with "always".
init: true
# Runs the pods without the server, for offline commands such as `themis-server recover`.
maintenance: false
# It must match `themis-admin certs ca --cluster`.
clusterName: themis
clusterDomain: cluster.local

# The names of existing Secrets.
secrets:
  # Keys: cluster-secret, admin-password.
  cluster: themis-cluster
  # Keys: ca.pem, ca-key.pem. Only the container that issues a pod's certificate sees the second.
  ca: themis-ca
  # Key: master-key. It turns on encryption at rest, and must be set from the first start.
  encryption: ""
  # Key: backup-key. It encrypts the backups.
  backup: ""

tls:
  # Further names and addresses for the nodes' certificates.
  extraHosts: []

# The Service for clients. Add its external name to tls.extraHosts.
service:
  type: ClusterIP
  annotations: {}

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  # Required: a Secret whose key `token` is that of a user with the role operator.
  tokenSecret: ""
  interval: 15s
  labels: {}

storage:
  size: 20Gi
  # Default: the cluster's default class.
  className: ""

backup:
  # Set one of these two for scheduled backups: s3://BUCKET/PREFIX, or an existing ReadWriteMany claim.
  s3: ""
  claim: ""
  # A Secret with AWS_ACCESS_KEY_ID and the other variables for S3.
  credentialsSecret: ""

# Any other server settings, by section. For example: {shards: {count: 12}, backup: {interval_s: 300}}
# {postgres: {port: 5432}} opens the port for PostgreSQL clients, also in the Service.
settings: {}

# Half of the memory limit becomes memory.budget_bytes.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}

# DoNotSchedule makes a rule strict, and ScheduleAnyway makes it a preference.
spread:
  hosts: DoNotSchedule
  zones: ScheduleAnyway

# How long a restarted pod must have been ready before the next one stops.
minReadySeconds: 30
# Pods with a lower number keep their old version. Lower it step by step to control an upgrade.
partition: 0
# How long a pod keeps serving after it was told to stop, so that the Service can drop it first.
preStopSeconds: 5
# At least 30 more than preStopSeconds and limits.drain_timeout_s together.
terminationGracePeriodSeconds: 90

serviceAccountName: ""
podAnnotations: {}
podLabels: {}
extraVolumes: []
extraVolumeMounts: []
nodeSelector: {}
tolerations: []
