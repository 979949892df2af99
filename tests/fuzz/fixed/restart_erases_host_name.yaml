version: 1
name: restart_erases_host_name
about: 'operation_progress: a procedure does not finish in a calm cluster: the cluster: node-0:6379: not every slot is served; reconcile nodes 0-3 (recreate)'
seed: 730
cluster:
  shards: 4
  replicas_per_shard: 0
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-always, server: {sync-replication: yes}, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 69s
timeline:
  - {at: 4s, procedure: ops, action: wait, target: {node: 0}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 1}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 2}, until: sync-ready, timeout: 20s}
  - {at: 4s, during: ops, for: 39ms, fault: host-loss, target: {shard: 3}}
  - {at: 4s, procedure: ops, action: wait, target: {node: 3}, until: sync-ready, timeout: 20s}
  - {at: 4s, procedure: ops, action: wait, target: {node: 3}, until: running, timeout: 20s}
  - {at: 4s, procedure: ops, fault: host-loss, target: {node: 3}}
  - {at: 4s, procedure: ops, delay: 753ms, action: wait, target: {node: 3}, until: stopped, timeout: 20s}
  - {at: 4s, procedure: ops, action: restart, target: {node: 3}, address: new, with_disk: false}
  - {at: 4s, procedure: ops, delay: 2.734s, action: reconcile, target: {node: 0-3}, mode: recreate, timeout: 38.1s}
expect:
  - {invariant: operation_progress}
