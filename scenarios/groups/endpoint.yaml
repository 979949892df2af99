# yaml-language-server: $schema=../../tools/schema/scenario.schema.json
# The old primary returns as a replica. A client that still has its address gets READONLY.
version: 2
name: endpoint
about: A managed endpoint promotes a replica and moves its DNS name.
standalone: {replicas: 1, endpoint: {failover_after: 5s, dns_ttl: 5s}}
workload: {clients: 2, rate: 50, keys: 100}
duration: 35s
timeline:
  - {at: 5s, for: 7s, fault: kill, target: {role: primary}}
expect:
  - {metric: write-downtime, max: 12s}
