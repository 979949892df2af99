# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The machine of a primary disappears without resetting its connections, and a replica takes over.
# Try the programs beside this file, or your own:
#
#   gossamer-sim run host_loss.yaml --app 'python3 worker.py'
#   gossamer-sim run host_loss.yaml --app 'python3 worker.py' --app-env TIMEOUT=0.2
#
# Fails with: winner-without-quorum
version: 2
name: host_loss
about: A primary's machine is lost while your own program (--app) uses the cluster.
seed: 1
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-node-timeout: 5s, cluster-require-full-coverage: no}
duration: 40s
timeline:
  - {at: 10s, fault: host-loss, target: {node: 0}}
expect:
  - {state: served, within: 10s}
  - {invariant: all}
