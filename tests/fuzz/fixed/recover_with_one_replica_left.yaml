version: 1
name: recover_with_one_replica_left
about: 'operation_progress: a procedure does not finish in a calm cluster: the cluster: node-4:6379 takes over with FORCE; reconcile nodes 0-5 (recover)'
seed: 1400000136
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 2s}
workload: {clients: 1, rate: 1, keys: 30, reads: 30%, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 81s
timeline:
  - {at: 5s, procedure: ops, action: wait, target: {node: [0-3, 5]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: [0-3, 5]}}
  - {at: 5s, procedure: ops, delay: 1.777s, action: wait, target: {node: [0-3, 5]}, until: stopped, timeout: 26s}
  - {at: 5s, procedure: ops, action: restart, target: {node: [0-3, 5]}, address: new, with_disk: false}
  - {at: 5s, procedure: ops, action: reconcile, target: {node: 0-5}, mode: recover, timeout: 46.1s}
expect:
  - {invariant: operation_progress}
