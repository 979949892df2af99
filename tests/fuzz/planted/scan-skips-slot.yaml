version: 1
name: fuzz_5
about: 'complete_scan: a scan has missed a key; `SCAN 117 MATCH {* COUNT 1` on node 0 at 0.792 s ended it without {12009}:text, which existed throughout'
seed: 5
rules: {base: gossamer, bugs: scan-skips-slot}
cpu: redis-7
cluster:
  shards: 6
  replicas_per_shard: 0
  config: {cluster-node-timeout: 2s}
replication: {lag: 200ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, persistence: none, server: {maxmemory-policy: allkeys-lru, repl-diskless-load: swapdb, repl-diskless-sync-delay: 1}, mixed: {clients: 5, rate: 20, tags: 6}}
duration: 98s
timeline:
  - {at: 15.62s, for: 2.32s, fault: pause, target: {node: 5}}
  - {at: 24s, for: 2.25s, fault: kill, target: {role: primary}}
  - {at: 33.18s, action: restart, target: {node: 2}}
  - {at: 33.906s, for: 230ms, fault: disk-stall, target: {node: 3}}
  - {at: 33.94s, for: 12.89s, fault: kill, target: {node: 3}}
  - {at: 34.23s, for: 2.386s, fault: disk-full, target: {node: 3}}
  - {at: 41.66s, for: 1.99s, fault: kill, target: {node: 0}}
  - {at: 55.13s, for: 170ms, fault: reorder, between: [{node: 5}, {node: 0-4}], direction: from, latency: 400ms, probability: 30%, burst: 300ms}
  - {at: 63.579s, for: 9.108s, fault: kill, target: {node: 2}}
  - {at: 64.6s, action: rolling-restart, target: {shard: 0}}
  - {at: 64.68s, action: restart, target: {role: primary, one: true}}
expect:
  - {invariant: complete_scan}
