# docs/how-to/run-on-kubernetes.md explains how to install this chart.

image:
  # No image is published. Build one from the Dockerfile, and push it to your registry.
  repository: room-ledger
  # Default: the chart's appVersion. Quote a tag such as '1.0' or '0123', which YAML would read as another number.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# `sqlite` keeps the ledger on the pod's volume. `eventstoredb` reads the connection string from the Secret.
store: sqlite

# Default: 1 with SQLite, which supports no more, and 2 with EventStoreDB.
replicas: null

# Accepts callbacks into the inbox without opening the store, so that `restore`, `migrate`, or a repair can run.
inboxOnly: false

# Runs the pods without starting the service, for example for the offline `erase`. Callbacks are missed meanwhile.
maintenance: false

# The settings that are not secret. See docs/reference/settings.md.
env:
  PUBLIC_URL: ''
  LEDGER_ORIGIN: ''
  LIVE_BASE_URL: ''
  LIVE_SDK_APP_ID: ''
  LIVE_ADMIN_ACCOUNT: ''
  # The ingress forwards every path, so /metrics must require a key.
  METRICS_SCOPE: metrics:read

# A Secret that you create. It is mounted as files, so no secret appears in the pod's environment.
# It must contain `keys.json`. With EventStoreDB, it must also contain `EVENT_STORE_URL` and `audit-key.pem`.
secret:
  name: room-ledger
  # The settings to read from the Secret's keys of the same name.
  settings: [LIVE_SECRET_KEY, LIVE_CALLBACK_TOKEN]

# Each pod has its own volume. With EventStoreDB, it holds the read models and the inbox. Let the inbox drain before you remove a pod.
persistence:
  # docs/reference/performance.md has the size of a year of data. To change the size later, follow the guide.
  size: 20Gi
  # Use block storage, because SQLite's locks do not work on network file systems. Default: the cluster's default class.
  storageClass: ''

# docs/reference/performance.md has the measurements behind these values. There is no CPU limit, because throttling delays callbacks.
resources:
  requests: { cpu: 500m, memory: 512Mi }
  limits: { memory: 1Gi }

service:
  # Tencent's default ingress needs NodePort.
  type: ClusterIP

ingress:
  # Set a host name to create an Ingress.
  host: ''
  className: ''
  annotations: {}
  # The Secret with the TLS certificate. Default: the ingress controller's certificate. Tencent's default ingress requires a name.
  tlsSecretName: ''

# For example, a volume for AUDIT_CHECKPOINT_SINK or for backups.
extraVolumes: []
extraVolumeMounts: []

podAnnotations: {}
nodeSelector: {}
tolerations: []
