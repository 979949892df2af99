# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Twelve pods run on four Kubernetes nodes. One of these is drained: its three pods get SIGTERM at
# once, and return 30s later with new addresses. With `shutdown-on-sigterm failover`, each primary
# among them tells its replica to take over, so no slot waits for the node timeout. Each primary
# acts on the signal in its next cron, so the two elections are up to 100ms apart.
#
# T = 15s. Without the option, the slots would be unserved for more than T. In a few seeds the
# elections coincide and split the votes; Valkey then waits almost 4 T before it tries again.
#
# Fails with: no-demotion
version: 1
name: node_drain
about: Draining a Kubernetes node interrupts no slot for long if primaries fail over on SIGTERM.
seed: 1
rules: valkey-9.1
cluster:
  shards: 6
  replicas_per_shard: 1
  hosts: [worker-1, worker-2, worker-3, worker-4]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
replication: {write_rate: 1MB/s}
duration: 200s
timeline:
  - {at: 60s, for: 30s, fault: shutdown, target: {host: worker-1}, shutdown_on_sigterm: failover, address: new}
expect:
  - {state: covered, within: 1s, after: 60s}
  - {metric: lost-writes, max: 0s}
  - {state: converged, by: end}
  - {invariant: all}
