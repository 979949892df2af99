# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Sixty nodes in twenty shards of three, each over zones a, b, c. The machines of a whole zone lose
# power, a third of the primaries with them; it is back five minutes later, on the same disks. The
# cluster serves every slot meanwhile and after.
#
# T = 15s, D = 500ms, K = 6 primaries in the zone. 14 voters are left and 11 are needed: 1.8 T = 27s
# until the last FAIL, 1.7 T = 25.5s for most. Shards go one after the other: K D + 2 D, plus 0.5s
# for votes and cron ticks: 30s. After the return all nodes answer within T/5, and a primary serves
# after 2s.
#
# Fails with: R-2285
version: 1
name: zone_lost
about: One of three zones loses power and returns.
seed: 1
cluster:
  shards: 20
  replicas_per_shard: 2
  zones: [a, b, c]
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 1ms}
  between_zones: {latency: {p50: 1ms, p99: 3ms}}
duration: 480s
timeline:
  - {at: 60s, for: 300s, fault: host-loss, target: {zone: c}}
expect:
  - {metric: fail.max, max: 27s}
  - {state: covered, within: 30s, after: 60s}
  - {metric: lost-shards, max: 0}
  - {state: ok, by: 375s}
  - {state: converged, by: end}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
