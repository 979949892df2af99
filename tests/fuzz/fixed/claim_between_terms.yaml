version: 1
name: claim_between_terms
about: 'durable_claim: node 4 accepts writes for slots that are not in its nodes.conf; slots: 5461'
seed: 9109882
cluster:
  shards: 3
  replicas_per_shard: 2
  zones: [a, b]
  config: {cluster-node-timeout: 2s, cluster-require-full-coverage: false}
network: {latency: [200us, 40ms], between_zones: {latency: 1ms}}
disk: {fsync: 20ms}
replication: {lag: 200ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, value_size: 20000, timeout: 500ms, refresh_every: 500ms, persistence: all, server: {key-load-delay: 30000, maxmemory: 4kb, min-sync-replicas: 1, repl-diskless-load: flush-before-load, sync-replication: yes, sync-witnesses: 2}, mixed: {clients: 4, rate: 20, tags: 2}}
duration: 67s
timeline:
  - {at: 1s, fault: clock-skew, target: {node: 0}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 1}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 2}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 3}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 4}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 5}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 6}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 7}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 8}, drift: 4.9ms, mode: monotonic}
  - {at: [4.262s, 10.262s], when: pfail-set, for: 16.336s, fault: partition, target: {node: [1, 6]}}
  - {at: [4.917s, 10.917s], when: term-won, delay: 168ms, for: 8.624s, fault: shutdown, target: {node: 7}, shutdown_on_sigterm: failover, address: new}
  - {at: [6.411s, 12.411s], when: term-won, delay: 492ms, for: 1.076s, fault: stall, target: {node: 3}, mode: bus}
  - {at: [7.458s, 13.458s], when: fail-set, action: command, target: {triggered: true}, command: CONFIG SET no-appendfsync-on-rewrite 'yes'}
  - {at: [8.697s, 14.697s], when: election-won, delay: 1.061s, for: 199ms, fault: kill, target: {triggered: true}, with_sync_conf: false}
  - {at: 9.064s, for: 18.992s, fault: disk-stall, target: {shard: 0}}
  - {at: 10.899s, fault: partition, target: {role: primary, shard: 0, one: true}}
  - {at: 11.399s, fault: reset-connection, between: [{zone: a}, {zone: b}]}
  - {at: 12.78s, fault: reset-connection, between: [{node: 3}, {node: 0}]}
  - {at: 13.911s, action: failover, target: {role: replica, shard: 0, one: true}, mode: force}
  - {at: [13.946s, 19.946s], when: term-won, delay: 334ms, for: 12.976s, fault: partition, target: {node: 0}, direction: to}
  - {at: 15.241s, for: 331ms, fault: disk-full, target: {node: 4}}
  - {at: 15.241s, for: 1.807s, fault: host-loss, target: {node: 4}}
expect:
  - {invariant: durable_claim}
