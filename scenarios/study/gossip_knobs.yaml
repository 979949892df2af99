# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# ctest-cell: size=n100,loss=kill,knob=default
# Shows which settings make detection and failover faster, and what they cost. It changes one
# setting at a time, by cluster size and by how a tenth of the primaries is lost. `calm` has no
# failure: 1 % of the packets are lost and one node in fifty is paused for 2 s, and no node may be
# marked FAIL.
#
#   gossamer-sim sweep scenarios/study/gossip_knobs.yaml --jobs 2 --out knobs.jsonl
#
# T = 15 s and D = 500 ms where the knob does not say otherwise. With T = 30 s there is so little
# traffic that hundreds of nodes need up to 1.4 T more to gather a majority's reports. The cell that
# is a test: 40 voters see their victims suspected by a majority within 1.5 T, and elect within
# 2 D + 0.5 s; 2 T in all.
version: 1
name: gossip_knobs
about: Failover time against traffic and CPU time, by setting, cluster size and kind of failure.
seeds: 1..20
matrix:
  size:
    n100: {cluster: {shards: 50}}
    n500: {cluster: {shards: 250}}
    n2000: {cluster: {shards: 1000}}
  loss:
    kill:
      timeline: [{at: 60s, fault: kill, target: {role: primary, percent: 10%}}]
    host_loss:
      timeline: [{at: 60s, fault: host-loss, target: {role: primary, percent: 10%}}]
    calm:
      network: {loss: 1%}
      timeline: [{at: 60s, for: 2s, fault: pause, target: {percent: 2%}}]
      expect: [{event: fail-set, about: live, never: true}, {invariant: all}]
  knob:
    default: {}
    random: {rules: valkey-9.0}
    consecutive: {rules: valkey-9.1}
    fraction_5: {cluster: {config: {cluster-message-gossip-perc: 5}}}
    fraction_20: {cluster: {config: {cluster-message-gossip-perc: 20}}}
    ping_5s: {cluster: {config: {cluster-ping-interval: 5s}}}
    ping_2s: {cluster: {config: {cluster-ping-interval: 2s}}}
    election_100ms: {cluster: {config: {cluster-election-delay: 100ms}}}
    election_2s: {cluster: {config: {cluster-election-delay: 2s}}}
    timeout_5s: {cluster: {config: {cluster-node-timeout: 5s}}}
    timeout_10s: {cluster: {config: {cluster-node-timeout: 10s}}}
    timeout_30s:
      cluster: {config: {cluster-node-timeout: 30s}}
      duration: 180s
      expect:
        - {state: covered, within: 90s, after: 60s}
        - {event: fail-set, about: live, never: true}
        - {invariant: all}
cpu: gossamer
cluster:
  replicas_per_shard: 1
  config: {cluster-node-timeout: 15s}
network:
  latency: {p50: 300us, p99: 2ms}
duration: 125s
expect:
  - {state: covered, within: 60s, after: 60s}
  - {event: fail-set, about: live, never: true}
  - {invariant: all}
