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
      - alert: GossamerSlotsNotServed
        expr: max(redis_cluster_slots_ok{PODS}) < 16384
        for: 30s
        labels: {severity: critical, namespace: "NAMESPACE", release: "RELEASE"}
        annotations:
          summary: '{{ $value }} of 16384 slots are served; requests for the others fail'
      # The exporter disappears with its pod, so this starts from the pods that should exist. It also covers the rules below, whose
      # series disappear too. Only the labels that outlive a pod are kept, because a change of labels would restart the timer.
      - alert: GossamerNodeDown
        expr: (EXPECTED or max by (namespace, pod) (redis_up{PODS})) unless on (pod) redis_up{PODS} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.pod }} is missing or not responding; its shard has one node fewer'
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
