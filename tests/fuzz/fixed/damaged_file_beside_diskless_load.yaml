version: 1
name: damaged_file_beside_diskless_load
about: 'restored_data: a damaged append-only file stays in place until the rewrite after a diskless load has ended'
seed: 61
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 1s}
workload: {clients: 1, rate: 1, keys: 1, reads: 30%, persistence: aof-no, mixed: {clients: 1, rate: 1, tags: 1, commands: strings}}
duration: 19s
timeline:
  - {at: 3s, fault: file-damage, target: {node: 3}, file: aof, damage: flip-bit}
  - {at: 4s, for: 8s, fault: kill, target: {node: 0}}
  - {at: 4s, for: 2s, fault: kill, target: {node: 3}}
  - {at: 7s, action: command, target: {node: 3}, command: CONFIG SET repl-diskless-load 'flush-before-load'}
expect:
  - {invariant: restored_data}
