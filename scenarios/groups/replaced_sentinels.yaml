# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# A Sentinel that returns with a new address and a new ID is one more voter for the others, which
# never forget a peer. The run fails. SENTINEL RESET after each replacement repairs it.
version: 2
name: replaced_sentinels
about: Sentinels still count a replaced peer, and cannot elect a leader.
sentinel: {replicas: 2, quorum: 2, config: {down-after-milliseconds: 5000, failover-timeout: 10000}}
workload: {clients: 2, rate: 50, keys: 100}
duration: 50s
timeline:
  - {at: 3s, for: 2s, fault: kill, target: {node: 0, process: sentinel}, with_disk: false, address: new}
  - {at: 20s, fault: host-loss, target: {role: primary}}
expect:
  - {metric: failovers, min: 1}
