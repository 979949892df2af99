# Node 2 waits for a replica that is ahead of its files and may not take over. Expirations make its own log longer.
version: 1
name: expirations_after_restart
seed: 35003983
cluster:
  shards: 1
  replicas_per_shard: 2
  config: {cluster-node-timeout: 2s, cluster-replica-validity-factor: 0, cluster-require-full-coverage: false}
workload: {clients: 2, rate: 20, keys: 30, reads: 30%, persistence: aof-everysec, server: {aof-use-rdb-preamble: no, data-plane-stall-timeout: 500, key-load-delay: 30000, maxmemory: 16kb, replica-serve-stale-data: no, sync-reads: confirmed, sync-replication: yes}, socket_buffer: 1024, mixed: {clients: 5, rate: 60, tags: 3}}
duration: 73s
timeline:
  - {at: 1s, fault: clock-skew, target: {node: 0}, drift: 4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 1}, drift: -4.9ms, mode: monotonic}
  - {at: 1s, fault: clock-skew, target: {node: 2}, drift: 4.9ms, mode: monotonic}
  - {at: 5.001s, action: config-set, target: {all: true}, config: {cluster-require-full-coverage: false}}
  - {at: 6.991s, fault: kill, target: {node: 0}}
  - {at: 7.608s, for: 2.23s, fault: host-loss, target: {node: 1}}
  - {at: 9.699s, for: 969ms, fault: host-loss, target: {role: primary, one: true}}
  - {at: 11.258s, action: failover, target: {role: replica, shard: 0, one: true}}
  - {at: 15.245s, for: 13.392s, fault: disk-stall, target: {node: 2}}
  - {at: 16.549s, action: command, target: {node: 0}, command: CONFIG SET sync-replication no}
  - {at: 16.927s, for: 3.309s, fault: kill, target: {role: primary, shard: 0, one: true}}
  - {at: 18.073s, action: failover, target: {role: replica, shard: 0, one: true}, mode: takeover}
  - {at: 18.454s, action: failover, target: {role: replica, shard: 0, one: true}, mode: takeover}
  - {at: 18.851s, for: 4.084s, fault: kill, target: {node: 0}, with_sync_conf: false}
  - {at: 20.975s, for: 17.36s, fault: kill, target: {node: 0}, address: new}
  - {at: 21.392s, for: 3.015s, fault: partition, target: {node: 1}}
  - {at: 21.898s, for: 172ms, fault: kill, target: {node: 2}}
  - {at: 22.677s, action: config-set, target: {all: true}, config: {cluster-replica-no-failover: true}}
  - {at: 23.017s, for: 7.936s, fault: pause, target: {role: primary, shard: 0, one: true}}
  - {at: 24.396s, for: 131ms, fault: kill, target: {node: 1}}
expect:
  - {invariant: sync_progress}
