# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Node 1 receives a slot, and needs 200ms to save its claim. Nothing else goes wrong, so no write
# would be lost, but durable_claim sees that one could be.
#
# Fails with: unsaved-claim-serves
version: 1
name: import_on_slow_disk
about: A node does not serve a new slot while it saves its claim.
cluster: {shards: 3, replicas_per_shard: 0, config: {cluster-node-timeout: 2s}}
disk: {fsync: 200ms}
duration: 15s
timeline:
  - {at: 10s, action: migrate-slots, target: {node: 0}, to: {node: 1}, slots: 0}
expect:
  - {invariant: durable_claim}
