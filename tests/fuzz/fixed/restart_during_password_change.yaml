version: 1
name: restart_during_password_change
about: A primary restarts between two steps of a password change, and its replica must still be able to log in.
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 2, rate: 20, keys: 30, persistence: none, server: {min-sync-replicas: 1, primaryauth: first, requirepass: first, sync-replication: yes}}
duration: 35s
timeline:
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {user: 'default on ~* &* +@all >first >second'}}
  - {at: 4s, procedure: ops, action: command, target: {node: 0-3}, command: 'ACL SETUSER default >second', until: accepted, timeout: 20s}
  - {at: 4s, procedure: ops, action: edit-config, target: {all: true}, server: {primaryauth: second}}
  - {at: 4s, procedure: ops, action: command, target: {node: 0-3}, command: CONFIG SET primaryauth second, until: accepted, timeout: 20s}
  - {at: 6s, for: 500ms, fault: host-loss, target: {node: 0}}
expect:
  - {invariant: all}
  - {invariant: sync_progress}
  - {metric: unsynced-shards, max: 0}
