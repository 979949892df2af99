version: 1
name: handover_then_term_ends
about: 'linearizable: a command has missed what a client had seen; node 1, at the end, found nothing in {7182}:text, but `GET {7182}:text` on node 1 at 4.170 s left "v92v93"'
seed: 50166
cluster:
  shards: 3
  replicas_per_shard: 1
  hosts: [host-0, host-1, host-2, host-3, host-4]
  config: {cluster-node-timeout: 1s, cluster-require-full-coverage: false}
disk: {fsync: 20ms}
workload: {clients: 6, rate: 20, keys: 30, reads: 30%, timeout: 500ms, refresh_every: 500ms, persistence: aof-always, server: {auto-aof-rewrite-min-size: 64kb, client-output-buffer-limit: replica 256kb 128kb 1, data-plane-stall-timeout: 500, rdb-key-save-delay: 20000, repl-diskless-load: swapdb, repl-diskless-sync: no, repl-timeout: 2, save: 5 10, sync-replication: yes}, mixed: {clients: 3, rate: 60, tags: 6}}
duration: 60s
timeline:
  - {at: 4.333s, fault: partition, target: {all: true}, shape: isolate, mode: bus}
  - {at: 4.501s, action: migrate-slots, target: {role: primary, shard: 1, one: true}, mode: atomic, to: {role: primary, shard: 2, one: true}, slots: 5500}
expect:
  - {invariant: linearizable}
