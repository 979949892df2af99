# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A replica crashes and needs a full sync of 4 GB. The transfer takes 40s and the load 40s, during
# which 5 MB/s of writes collect in its output buffer: 400 MB, more than the default limit of
# 256 MiB. The primary closes the connection, and the sync starts over, every 5 + 80 + 1 = 86s and
# without end. The cluster reports ok throughout, although the shard has no usable replica: when the
# primary dies at 400s, nobody replaces it until it is back.
#
# With `output_buffer_limit: 512MiB` and `output_buffer_soft_limit: 0B`, the first sync succeeds.
#
# Fails with: data-age-ignored
version: 1
name: sync_loop
about: A full sync that exceeds the output buffer limit starts over without end.
seed: 1
rules: valkey-9.1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
replication: {write_rate: 5MB/s}
data: {size_per_shard: 4GB, save_speed: 200MB/s, transfer_speed: 100MB/s, load_speed: 100MB/s}
duration: 540s
timeline:
  - {at: 60s, for: 5s, fault: kill, target: {node: 3}}
  - {at: 400s, for: 20s, fault: kill, target: {node: 0}}
expect:
  - {state: ok, by: 399s}
  - {metric: aborted-syncs, min: 3}
  - {metric: full-syncs, max: 0}
  - {metric: unsynced-replicas, min: 1}
  - {event: election-started, never: true}
  - {invariant: all}
