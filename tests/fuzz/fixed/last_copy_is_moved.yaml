version: 1
name: last_copy_is_moved
cluster: {config: {cluster-node-timeout: 1500ms}}
workload: {clients: 3, rate: 60, keys: 60, reads: 20%, persistence: none, server: {sync-replication: yes}}
duration: 30s
timeline:
  - {at: 20s, fault: kill, target: {node: 0}, for: 2s}
  - {at: 20.001s, action: replicate, target: {node: 3}, to: {node: 1}}
expect: [{invariant: all}]
