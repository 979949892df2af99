version: 1
name: replica_locked_out_by_password
about: A primary restarts with its old password only, so its replica cannot log in, and the shard cannot serve.
seed: 9301623
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
network: {latency: [200us, 40ms]}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, wait: 1, persistence: none, server: {min-sync-replicas: 1, primaryauth: first, requirepass: first, sync-replica-timeout: 300, sync-replication: yes}, mixed: {clients: 2, rate: 10, tags: 3, commands: [strings, streams, expiry, wait]}}
duration: 41s
timeline:
  - {at: 4s, procedure: ops, action: command, target: {node: 1}, command: 'ACL SETUSER default >secret0', until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 2}, command: 'ACL SETUSER default >secret0', until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 0}, command: 'ACL SETUSER default >secret0', until: accepted, timeout: 20s}
  - {at: 4s, during: ops, delay: 184ms, for: 450ms, fault: shutdown, target: {node: 1}, shutdown_on_sigterm: failover, with_sync_conf: false}
  - {at: 4s, during: ops, delay: 184ms, for: 4.724s, fault: disk-full, target: {node: 1}}
  - {at: 4s, during: ops, delay: 4.774s, for: 434ms, fault: kill, target: {node: 1}}
  - {at: 4s, during: ops, delay: 928ms, action: failover, target: {role: replica, shard: 1, one: true}}
  - {at: 4s, procedure: ops, action: command, target: {node: 3}, command: 'ACL SETUSER default >secret0', until: accepted, timeout: 20s}
  - {at: 4s, during: ops, for: 809ms, fault: host-loss, target: {role: primary}}
  - {at: 4s, procedure: ops, action: command, target: {node: 0-3}, command: CONFIG SET primaryauth secret0, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {primaryauth: secret0, requirepass: secret0}}
  - {at: 4s, during: ops, for: 5.636s, fault: host-loss, target: {node: [1, 3]}}
  - {at: 4s, during: ops, delay: 1.5s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, during: ops, delay: 3s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 4s, procedure: ops, action: command, target: {node: 1}, command: CONFIG SET requirepass secret0 primaryauth secret0, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 2}, command: CONFIG SET requirepass secret0 primaryauth secret0, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 3}, command: CONFIG SET requirepass secret0 primaryauth secret0, until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: command, target: {node: 0}, command: CONFIG SET requirepass secret0 primaryauth secret0, until: accepted, timeout: 20s}
  - {at: 4s, during: ops, for: 446ms, fault: delay, between: [{node: 2}, {node: 0}], latency: 50ms, burst: 300ms}
  - {at: [4s, 7s], during: ops, when: manual-failover-started, delay: 220ms, for: 188ms, fault: shutdown, target: {triggered: true}}
expect:
  - {invariant: sync_progress}
