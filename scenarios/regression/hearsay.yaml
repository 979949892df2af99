# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Ten primaries without replicas. One is paused for 9s, is marked FAIL, and resumes. Each
# node clears the FAIL on the first reply that it receives itself. The first nodes to do so gossip
# the new pong time. A node that adopted that time would keep postponing its own ping, and keep
# reporting the cluster as down.
#
# T = 5s. FAIL comes within 1.7 T = 8.5s and may end 2 T later under any rules, at 78.5s. The next ping
# is due within T/2 = 2.5s, plus 0.5s for cron ticks: 81.5s.
#
# Fails with: V-2512
version: 1
name: hearsay
about: Each node pings a failed node itself, regardless of gossip that it is back.
seed: 2
cluster:
  shards: 10
  replicas_per_shard: 0
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 60s, for: 9s, fault: pause, target: {node: 0}}
expect:
  - {event: fail-set, min: 9}
  - {state: ok, by: 81.5s}
  - {state: converged, by: end}
  - {invariant: all}
