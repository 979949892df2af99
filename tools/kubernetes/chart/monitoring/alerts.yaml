# Rules for Prometheus about what redis_exporter says. The chart replaces PODS by labels that select the pods of the release.
groups:
  - name: gossamer
    rules:
      - alert: GossamerSlotsNotServed
        expr: max(redis_cluster_slots_ok{PODS}) < 16384
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} of 16384 slots are served; requests for the others fail'
      - alert: GossamerNodeDown
        expr: redis_up{PODS} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} is not responding; its shard has one node fewer'
      - alert: GossamerReplicaBehind
        expr: redis_master_link_up{PODS} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} has lost its primary and cannot take over with the latest data'
      - alert: GossamerMemoryFull
        expr: redis_memory_used_bytes{PODS} / (redis_memory_max_bytes{PODS} > 0) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} uses {{ $value | humanizePercentage }} of maxmemory; it will soon evict keys or reject writes'
      - alert: GossamerNotSaved
        expr: redis_rdb_last_bgsave_status{PODS} == 0 or redis_aof_last_write_status{PODS} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.pod }} could not write its data; is the volume full?'
      - alert: GossamerClientsRefused
        expr: increase(redis_rejected_connections_total{PODS}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} has rejected connections because maxclients was reached'
