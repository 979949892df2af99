# As in Valkey, the age of the data restarts when the link to a lost host times out.
version: 1
name: data_age_restarts_at_link_timeout
seed: 73
cluster:
  shards: 4
  replicas_per_shard: 2
  start: cold
  zones: [a, b, c]
  config: {cluster-allow-reads-when-down: true, cluster-allow-replica-migration: false, cluster-election-delay: 50ms, cluster-link-sendbuf-limit: 1048576B, cluster-node-timeout: 1s, cluster-require-full-coverage: false}
  nodes:
    - {target: {role: primary}, rules: valkey-9.0}
network: {loss: 0.1%}
duration: 65s
timeline:
  - {at: 3.788s, action: failover, target: {role: replica, shard: 2, one: true}}
  - {at: 4.256s, fault: host-loss, target: {zone: b}}
  - {at: 6.047s, action: rolling-restart, target: {shard: 0}}
  - {at: 6.052s, action: rolling-restart, target: {shard: 3}, stop: kill, down: 1.5s, address: new}
expect:
  - {invariant: fit_replica}
