version: 1
name: fuzz_14
about: 'no_lost_write: an acknowledged write is lost; the write to key:10 that node 0 ran at 4600 ms and a client had seen at 4619 ms'
seed: 14
rules: {base: gossamer, bugs: sync-newer-record}
cluster:
  shards: 2
  replicas_per_shard: 1
  config: {cluster-blacklist-ttl: 20s, cluster-node-timeout: 1s}
network: {latency: [200us, 40ms]}
disk: {fsync: 20ms}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-no, server: {auto-aof-rewrite-min-size: 4kb, repl-backlog-size: 16kb, repl-diskless-load: flush-before-load, repl-diskless-sync-delay: 1, sync-reads: confirmed, sync-replication: yes}, mixed: {clients: 5, rate: 60, tags: 6, commands: [lists, sets, sorted-sets, keys, blocking, replica-reads]}}
duration: 35s
timeline:
  - {at: 4s, for: 112ms, fault: partition, target: {node: 0}}
  - {at: 4.265s, for: 92ms, fault: disk-stall, target: {role: primary, shard: 0, one: true}}
  - {at: 4.268s, for: 5.906s, fault: kill, target: {node: 2}}
  - {at: 4.874s, for: 2.188s, fault: host-loss, target: {shard: 0}}
  - {at: 4.931s, for: 2.753s, fault: kill, target: {role: primary, shard: 0, one: true}}
  - {at: 5.311s, for: 1.162s, fault: kill, target: {role: primary, shard: 0, one: true}}
expect:
  - {invariant: no_lost_write}
