# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The primary is back before down-after-milliseconds has passed, so it stays the primary, and its
# replicas copy its empty data set. The run fails. With `persistence: aof-everysec` it passes.
version: 2
name: quick_restart
about: A primary without persistence restarts before Sentinel notices, and empties its replicas.
sentinel: {replicas: 2, quorum: 2, config: {down-after-milliseconds: 5000, failover-timeout: 10000}}
workload: {clients: 2, rate: 50, keys: 100, persistence: none}
duration: 25s
timeline:
  - {at: 5s, for: 1s, fault: kill, target: {role: primary}}
expect:
  - {metric: emptied-shards, max: 0}
