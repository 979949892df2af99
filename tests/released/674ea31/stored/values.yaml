# tools/manual/server/kubernetes_values.md describes every value, and values.schema.json rejects unknown or invalid ones.

shards: 3
replicas: 1
rebalance: true
atomicMigration: false
recreateLostShards: false
join: ""
nodeTimeoutSeconds: 15
endpoint: hostname
port: 6379
clusterDomain: cluster.local
dnsCacheSeconds: 30
ipFamilies: []

image:
  repository: registry.example.com/gossamer-server
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

rollout:
  order: replicasFirst
  image: ""
  podAnnotations: {}
  resources: {}

auth:
  enabled: true
  existingSecret: ""
  usersSecret: ""

tls:
  secret: ""
  clientCertificates: true

memory: 2Gi
maxmemoryPercent: 75
maxmemoryPolicy: noeviction
cpu: 500m
cpuLimit: ""
agentResources: {}
config: {}

persistence:
  mode: rdb
  size: 8Gi
  storageClass: ""
  keep: true

syncReplication:
  enabled: false
  minReplicas: 0
  replicaTimeoutMilliseconds: 1000
  witnesses: 5
  reads: lease

placement:
  zones: soft
  hosts: soft
  readNodeZone: false
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

userId: 999
sysctls: {}
podLabels: {}
podAnnotations: {}
lingerSeconds: 5
terminationGracePeriodSeconds: 300
unhealthyPodEvictionPolicy: IfHealthyBudget

networkPolicy:
  enabled: bus
  clients: []

serviceAccount:
  name: ""
  annotations: {}

metrics:
  enabled: false
  image: oliver006/redis_exporter:v1.83.0
  existingSecret: ""
  resources: {}
  podMonitor: false
  alerts: false
  dashboard: false
