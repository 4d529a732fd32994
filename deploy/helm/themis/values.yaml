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

# The server setting `defaults`. Set it to "0.7" for a new cluster. It is empty so that an upgrade changes no behavior.
defaults: ""

# Whether `helm install` founds the cluster. An upgrade never does.
init: true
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
settings: {}

# Half of the memory limit becomes memory.budget_bytes.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}

# DoNotSchedule makes a rule strict, and ScheduleAnyway makes it a preference.
spread:
  hosts: DoNotSchedule
  zones: ScheduleAnyway

# The time that a restarted pod gets to catch up before the next one stops.
minReadySeconds: 30
# Pods with a lower number keep their old version. Lower it step by step to control an upgrade.
partition: 0
# At least 30 more than limits.drain_timeout_s.
terminationGracePeriodSeconds: 90

serviceAccountName: ""
podAnnotations: {}
nodeSelector: {}
tolerations: []
