# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# Six primaries without replicas. One is paused for 25s, as by SIGSTOP, a stalled disk or a
# hypervisor, and then resumes. It is marked FAIL, but it cannot be replaced, so every node clears
# the flag.
#
# T = 5s. Valkey clears FAIL on a primary with slots no sooner than 2 T after it was set. FAIL comes
# within 1.7 T = 8.5s, so all rules can clear it from 78.5s, and the node resumes at 85s.
# Its kernel has queued the pings, and the replies clear FAIL within two cron ticks, or 200ms.
#
# Fails with: fail-never-cleared
version: 1
name: paused_returns
about: FAIL is cleared on a primary without replicas when it responds again.
seed: 1
cluster:
  shards: 6
  replicas_per_shard: 0
  config: {cluster-node-timeout: 5s}
duration: 150s
timeline:
  - {at: 60s, for: 25s, fault: pause, target: {node: 0}}
expect:
  - {event: fail-set, about: victims, min: 5}
  - {event: fail-cleared, min: 5}
  - {state: ok, within: 200ms, after: 85s}
  - {state: converged, by: end}
  - {invariant: all}
