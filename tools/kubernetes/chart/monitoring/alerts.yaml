# Prometheus rules for the metrics of redis_exporter. templates/monitoring.yaml replaces the words in capitals.
groups:
  - name: gossamer
    rules:
      # Without any server, the series that the next rule compares do not exist.
      - alert: GossamerClusterDown
        expr: absent(redis_up{PODS} == 1)
        for: 2m
        labels: {severity: critical, namespace: "NAMESPACE", release: "RELEASE"}
        annotations:
          summary: 'No server of {{ $labels.release }} is responding, or Prometheus scrapes none of them'
          runbook: tools/manual/server/runbook.md#a-node-is-down
      - alert: GossamerSlotsNotServed
        expr: max(redis_cluster_slots_ok{PODS}) < 16384
        for: 30s
        labels: {severity: critical, namespace: "NAMESPACE", release: "RELEASE"}
        annotations:
          summary: '{{ $value }} of 16384 slots are served; requests for the others fail'
          runbook: tools/manual/server/runbook.md#slots-are-not-served
      # All pods of the shard run, but each is empty and either alone or without a primary.
      - alert: GossamerShardLost
        expr: >-
          count by (namespace, shard) (label_replace(
          (redis_cluster_known_nodes{PODS} == 1 or on (pod) redis_master_link_up{PODS} == 0) unless on (pod) redis_db_keys{PODS} > 0,
          'shard', '$1', 'pod', '(.*)-[0-9]+')) >= COPIES and on () max(redis_cluster_slots_ok{PODS}) < 16384
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.shard }} has lost every copy of its data'
          runbook: tools/manual/server/runbook.md#a-shard-has-lost-every-copy
      # The exporter disappears with its pod, so this starts from the pods that should exist. It also covers the rules below, whose
      # series disappear too. Only the labels that outlive a pod are kept, because a change of labels would restart the timer.
      - alert: GossamerNodeDown
        expr: (EXPECTED or max by (namespace, pod) (redis_up{PODS})) unless on (pod) redis_up{PODS} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} is missing or not responding; its shard has one node fewer'
          runbook: tools/manual/server/runbook.md#a-node-is-down
      - alert: GossamerReplicaBehind
        expr: redis_master_link_up{PODS} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} has lost its primary and cannot take over with the latest data'
          runbook: tools/manual/server/runbook.md#a-replica-does-not-sync
      # These series exist only with synchronous replication. Gossip can show a slot as served while its primary may not answer.
      - alert: GossamerSyncShardDown
        expr: redis_cluster_sync_down{PODS} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.pod }} refuses requests for its slots; sync_missing in its INFO sync has the cause'
          runbook: tools/manual/server/runbook.md#sync_missing-is-not-empty
      # The critical sync rules below leave such a pod to that alert. Release 0.3.0 lacks the series, so there they fire instead.
      - alert: GossamerSyncPrimaryWaiting
        expr: redis_cluster_sync_waiting{PODS} == 1 unless redis_cluster_sync_down{PODS} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.pod }} is a primary that may not serve; sync_missing in its INFO sync says what it lacks'
          runbook: tools/manual/server/runbook.md#sync_missing-is-not-empty
      - alert: GossamerSyncRecordUnconfirmed
        expr: >-
          redis_cluster_sync_record_confirmed{PODS} == 0 and redis_cluster_sync_serving{PODS} == 1
          unless redis_cluster_sync_down{PODS} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.pod }} reaches no majority of its committee; its shard can neither drop a replica nor fail over'
          runbook: tools/manual/server/runbook.md#a-committee-lacks-seats
      - alert: GossamerSyncSingleCopy
        expr: >-
          redis_cluster_sync_in_sync_copies{PODS} < 2 and redis_cluster_sync_serving{PODS} == 1
          unless redis_cluster_sync_down{PODS} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.pod }} has the only copy of its new writes; its shard cannot fail over'
          runbook: tools/manual/server/runbook.md#sync_missing-is-not-empty
      - alert: GossamerSyncReplicaOutOfSync
        expr: redis_cluster_sync_is_in_sync{PODS} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} is not in the in-sync set of its shard and cannot take over'
          runbook: tools/manual/server/runbook.md#sync_missing-is-not-empty
      - alert: GossamerSyncCommitteeSmall
        expr: redis_cluster_sync_committee_seats{PODS} < 3 and redis_cluster_sync_serving{PODS} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The committee of {{ $labels.pod }} has {{ $value }} seats; its shard stops if one of them fails'
          runbook: tools/manual/server/runbook.md#a-committee-lacks-seats
      - alert: GossamerSyncCommitteeDegraded
        expr: >-
          2 * (redis_cluster_sync_committee_seats_up{PODS} - 1) <= (redis_cluster_sync_committee_seats{PODS} >= 3)
          and redis_cluster_sync_serving{PODS} == 1 unless redis_cluster_sync_down{PODS} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Too many seats of the committee of {{ $labels.pod }} are down or lost for a failover; sync_missing names them'
          runbook: tools/manual/server/runbook.md#a-committee-lacks-seats
      - alert: GossamerMemoryFull
        expr: redis_memory_used_bytes{PODS} / (redis_memory_max_bytes{PODS} > 0) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} uses {{ $value | humanizePercentage }} of maxmemory; it will soon evict keys or reject writes'
          runbook: tools/manual/server/runbook.md#memory-is-full
      - alert: GossamerNotSaved
        expr: >-
          redis_rdb_last_bgsave_status{PODS} == 0 or redis_aof_last_write_status{PODS} == 0
          or (redis_aof_last_bgrewrite_status{PODS} == 0 and redis_aof_enabled{PODS} == 1)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.pod }} could not write its data; is the volume full?'
          runbook: tools/manual/server/runbook.md#data-cannot-be-saved
      - alert: GossamerClientsRefused
        expr: increase(redis_rejected_connections_total{PODS}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} has rejected connections because maxclients was reached'
          runbook: tools/manual/server/runbook.md#clients-are-rejected
