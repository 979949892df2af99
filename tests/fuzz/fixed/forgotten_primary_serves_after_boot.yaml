# What happened to node 2:
#      7.984  it suspects node 4; 1 more suspicions until 8.084 s
#      8.008  it marks node 4 FAIL with 1 report
#      8.298  it is told by node 5 that node 1 is FAIL
#      9.000  action 2: wait of it and 3 more
#      9.000  it forgets node 1
#      9.000  action 3: forget of it and 3 more
#      9.000  it forgets node 4
#      9.000  action 4: forget of it and 3 more
#      9.000  action 5: command of it
#      9.200  action 6: wait of it and 3 more
#      9.207  node 3 sees 5462 slots move to it; 2 more see slots move to it until 9.389 s
#     25.299  node 1 resets a silent link to it; 25 more resets until 51.699 s
#     25.299  node 1 suspects it (PFAIL): no answer for 2.090 s; 1 more suspect it until 25.299 s
#   at 52.000 s of 5 other live nodes 2 hold PFAIL on it and 0 FAIL; it is a primary with 10923 slots,
#     cluster_state ok
#   Failovers that did not happen, and why:
#     The primary node 2 is running, but was suspected (PFAIL) from 25.299 s on and has not been
#       replaced. The obstacle at 51.000 s: it is not marked FAIL yet: 0 of 2 voting primaries suspect
#       it, 2 needed.
#     The primary node 1 was down from 5.000 s to 23.200 s and came back before it was replaced. The
#       obstacle at 9.000 s: none of its replicas is available (node 4 is down).
#     The primary node 0 is running, but was suspected (PFAIL) from 25.299 s on and has not been
#       replaced. The obstacle at 51.000 s: it is not marked FAIL yet: 0 of 2 voting primaries suspect
#       it, 2 needed.
version: 1
name: fuzz_800288
about: 'exclusive_writes: two primaries have answered for slot 5616; `LPUSH {48323}:queue v137 v138` on node 2 at 25.237 s, then `ZADD {48323}:sorted 2 f4` on node 1 at 25.269 s, then `LRANGE {48323}:done 0 -1` on node 2 at 26.014 s'
seed: 800293
cluster:
  shards: 3
  replicas_per_shard: 1
  config: {cluster-blacklist-ttl: 5s, cluster-node-timeout: 2s, cluster-require-full-coverage: false}
network: {latency: 5ms}
workload: {clients: 2, rate: 5, keys: 30, reads: 30%, mixed: {clients: 5, rate: 10, tags: 6, commands: [strings, lists, sets, streams, expiry, transactions, scripts, blocking, wait, replica-reads, scan]}}
duration: 52s
timeline:
  - {at: 5s, procedure: ops, action: wait, target: {node: [1, 4]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, fault: host-loss, target: {node: [1, 4]}}
  - {at: 5s, procedure: ops, delay: 4s, action: wait, target: {node: [0, 2-3, 5]}, until: running, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [0, 2-3, 5]}, to: {node: 1}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: forget, target: {node: [0, 2-3, 5]}, to: {node: 4}, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: command, target: {role: primary, shard: 2}, command: CLUSTER ADDSLOTSRANGE 5461 10922, until: accepted, timeout: 26s}
  - {at: 5s, procedure: ops, action: wait, target: {node: [0, 2-3, 5]}, until: cluster-ok, timeout: 26s}
  - {at: 5s, procedure: ops, delay: 14s, action: restart, target: {node: [1, 4]}}
expect:
  - {invariant: exclusive_writes}
