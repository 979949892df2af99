#!/bin/sh
# Starts the server of a pod with the chart's configuration and what only the pod knows.
#
#   CONFIG         the chart's configuration
#   DATA           where the server keeps its files; the last word on `dir`
#   RUN            a folder in memory, for the configuration with the password
#   NODE           this node's host name and port, as clients and other nodes find it
#   ANNOUNCE       a name or an address that leads the others here
#   FAILOVER_S     so long the cluster may take to replace a primary; 0 where a crash loses no data
#   REDISCLI_AUTH  the password, if there is one
#   TLS            see common.sh
#   USERS          a file with lines `user <name> <rule>...`, if there is one
#   ZONE           the pod's zone, if Kubernetes has labeled the pod with it
#   MACHINE        the pod's Node, if its zone may be read from there; see `api` in common.sh
#
#   METRICS_PASSWORD  of the user gossamer-metrics, if there is an exporter
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

quoted() { printf '"%s"' "$(printf %s "$1" | sed 's/[\\"]/\\&/g')"; }

# replicas: those that this node had as a primary, as host name and port. One flagged noaddr has lost its port, which is ours.
replicas() {
  awk -v own_port="${NODE##*:}" '
    { split($2, place, /[@,]/); port = place[1]; sub(/.*:/, "", port) }
    match($2, /,tls-port=[1-9][0-9]*/) { port = substr($2, RSTART + 10, RLENGTH - 10) }
    $3 ~ /noaddr/ { port = own_port }
    $3 ~ /myself,master/ { self = $1 }
    $3 ~ /slave/ { primary[place[3] ":" port] = $4 }
    END { for (node in primary) if (primary[node] == self) print node }' "$DATA/nodes.conf"
}

# shellcheck disable=SC2317  # called through comes_true
taken_over() {
  for replica in $(replicas); do
    [ "$(role "$replica")" = master ] && return
  done
  return 1
}

# machine_zone: the zone label of the pod's Node. The server has to start even if Kubernetes does not answer.
machine_zone() {
  if answer=$(api "api/v1/nodes/$MACHINE" --show-error --max-time 5 --retry 2 --retry-all-errors); then
    say "$answer" | awk -F'"' '$2 == "topology.kubernetes.io/zone" { print $4; exit }'
  else
    say "cannot read the zone of Node $MACHINE; starting without a zone" >&2
  fi
}

# Redis and Valkey 7 refuse to start with the directive.
supports_zones() { "$server" --version | grep -Eqi '^(gossamer|valkey server v=([89]|[1-9][0-9])\.)'; }

# zone_directive: nothing if the configuration has its own.
zone_directive() {
  if grep -qi '^availability-zone ' "$CONFIG" || ! supports_zones; then return; fi
  zone=${ZONE:-}
  if [ -z "$zone" ] && [ -n "${MACHINE:-}" ]; then zone=$(machine_zone); fi
  if [ -n "$zone" ]; then say "availability-zone $(quoted "$zone")"; fi
}

server=$(command -v gossamer-server || command -v valkey-server || command -v redis-server) || fail "the image has no server"

# A primary that crashed has older data than its replicas, which would take them over if it came back before one of them has
# replaced it.
if [ "$FAILOVER_S" -gt 0 ] && [ -e "$DATA/running" ] && [ -n "$(replicas)" ]; then
  say "the last run ended without saving: a replica has $FAILOVER_S s to take over"
  PATIENCE_S=$FAILOVER_S comes_true taken_over || say "no replica took over; starting with the local data"
fi

wait_until "$ANNOUNCE has an address" located "$ANNOUNCE:0" >/dev/null
address=$(located "$ANNOUNCE:0")

# CONFIG REWRITE needs a file that it may write, and the password is for nobody else's eyes.
umask 077
{
  cat "$CONFIG"
  say "dir $(quoted "$DATA")"
  if [ -n "${TLS:-}" ]; then
    printf '%s\n' "port 0" "tls-port ${NODE##*:}" "tls-cluster yes" "tls-replication yes" \
      "tls-cert-file $TLS/tls.crt" "tls-key-file $TLS/tls.key" "tls-ca-cert-file $TLS/ca.crt"
  else
    say "port ${NODE##*:}"
  fi
  say "cluster-announce-ip ${address%:*}"
  say "cluster-announce-hostname ${NODE%:*}"
  zone_directive
  if [ -n "${REDISCLI_AUTH:-}" ]; then
    say "requirepass $(quoted "$REDISCLI_AUTH")"
    say "masterauth $(quoted "$REDISCLI_AUTH")"
  fi
  exporter=
  # A server refuses `user` beside `aclfile`; then that file has to define the user.
  if [ -n "${METRICS_PASSWORD:-}" ] && ! grep -qi '^aclfile ' "$CONFIG"; then
    exporter=gossamer-metrics
    # What redis_exporter asks for, without CONFIG GET, which shows passwords, and SLOWLOG GET, which shows keys and values.
    say "user $exporter on $(quoted ">$METRICS_PASSWORD") resetchannels -@all +ping +info +client|setname +cluster|info" \
      "+latency|latest +latency|histogram +slowlog|len"
  fi
  # Replicas and these scripts are the user `default`, who must keep the password above and all rights.
  if [ -n "${USERS:-}" ]; then
    awk -v exporter="$exporter" '$1 == "user" && $2 != "default" && $2 != exporter && $2 !~ /["\047]/' "$USERS"
  fi
} >"$RUN/server.conf"

: >"$DATA/running"
exec "${server##*/}" "$RUN/server.conf"
