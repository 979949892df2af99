#!/bin/sh
# Starts the server of a pod with the chart's configuration and what only the pod knows.
#
#   CONFIG         the chart's configuration
#   DATA           where the server keeps its files; the last word on `dir`
#   RUN            a folder in memory, for the configuration with the password
#   NODE           this node's host name and port, as clients and other nodes find it
#   ANNOUNCE       a name or an address that leads the others here
#   FAILOVER_S     so long the cluster may take to replace a primary
#   REDISCLI_AUTH  the password, if there is one
#   TLS            a folder with tls.crt, tls.key and ca.crt, if the nodes speak TLS
#   USERS          a file with lines `user <name> <rule>...`, if there is one
#   ZONE           the pod's zone, if Kubernetes has labeled the pod with it
#   MACHINE        the pod's Node, if its zone may be read from there, at the URL API with the token and ca.crt in ACCOUNT
#
#   METRICS_PASSWORD  of the user gossamer-metrics, if there is an exporter
set -eu
# A container's first process gets only the signals that it handles.
trap 'exit 143' TERM INT

say() { printf '%s\n' "$*"; }

fail() {
  say "$*" >&2
  exit 1
}

# Escapes every byte, since a password from a file may end with a newline.
quoted() { printf '"%s"' "$(printf %s "$1" | od -An -v -tx1 | tr -d ' \n' | sed 's/../\\x&/g')"; }

# Only names are looked up: getent rewrites or rejects an address of a family that the pod has only on its loopback interface.
address_of() {
  case $1 in
    *:*) say "$1" ;;
    *[!0-9.]*) timeout 5 getent ahosts "$1" | awk 'NR == 1 { print $1 }' ;;
    *) say "$1" ;;
  esac
}

# machine_zone: the zone label of the pod's Node. The server has to start even if Kubernetes does not answer.
machine_zone() {
  if answer=$(say "Authorization: Bearer $(cat "$ACCOUNT/token")" | curl --silent --show-error --fail --max-time 5 --retry 2 \
    --retry-all-errors --noproxy '*' --cacert "$ACCOUNT/ca.crt" --header @- "$API/api/v1/nodes/$MACHINE?pretty=true"); then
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

# setting <directive> <default>: its last value in the configuration, without quotes.
setting() {
  awk -v name="$1" -v value="$2" 'tolower($1) == name { value = $2 } END { gsub(/["\047]/, "", value); print value }' "$CONFIG"
}

# set_aside <file or folder> <suffix> <reference>: renames it, unless it has changed later than the reference file, which may be "".
set_aside() {
  [ -e "$DATA/$1" ] || return 0
  for file in "$DATA/$1" "$DATA/$1"/*; do
    # shellcheck disable=SC3013  # dash and BusyBox have -nt
    if [ -n "$3" ] && [ -f "$file" ] && [ "$file" -nt "$DATA/$3" ]; then return; fi
  done
  mv "$DATA/$1" "$DATA/$1.$2"
  say "$1 is outdated and is not loaded; its new name is $1.$2"
}

# The file `persistence` has the mode and the time of the last start, and `running` stays after a crash.
choose_mode() {
  snapshot=$(setting dbfilename dump.rdb)
  folder=$(setting appenddirname appendonlydir)
  last=$(cat "$DATA/persistence" 2>/dev/null || true)
  mode=rdb
  if [ -z "$(setting save 1)" ]; then mode=none; fi
  if [ "$(setting appendonly no)" = yes ]; then mode=aof; fi
  if [ ! -e "$DATA/running" ]; then return; fi
  if [ "$last $mode" = "aof rdb" ]; then
    say "only the append-only file has the last writes, so it stays on until the next restart"
    mode=aof
  elif [ $mode = none ] && [ -n "$last" ]; then
    last=none
  fi
}

# Files from an earlier persistence.mode must not win over later writes.
adapt_files() {
  if [ "$last" = none ]; then
    set_aside "$snapshot" outdated ""
    # An operator may have turned the append-only file on, in order to keep the data.
    if [ $mode = aof ]; then reference=persistence; else reference=; fi
    set_aside "$folder" "outdated-$(date +%s)" "$reference"
  fi
  if [ $mode = aof ] && [ "$last" != aof ] && [ -e "$DATA/$snapshot" ]; then
    # The last server may have been Valkey, which does not mark an append-only file that misses writes.
    if [ -n "$last" ]; then set_aside "$folder" "outdated-$(date +%s)" "$snapshot"; fi
    # Valkey would ignore the snapshot, but accepts it as an append-only file in the format of Redis 6.
    if [ ! -e "$DATA/$folder" ] && ! is_gossamer; then ln -f "$DATA/$snapshot" "$DATA/$(setting appendfilename appendonly.aof)"; fi
  fi
  # A full volume must not keep the server from starting. The file is then empty.
  say $mode >"$DATA/persistence" || true
  sync "$DATA/persistence" "$DATA" || true
}

# Valkey's replicas copy whatever answers at their primary's address. So a node that has never had a peer, or whose crash the agent has
# recorded, delays full syncs until the agent restores the settings in this file.
sync_directives() {
  rm -f "$RUN/agent/sync-settings"
  if is_gossamer; then return; fi
  if [ ! -e "$DATA/crash-offset" ] && [ "$(grep -cs @ "$DATA/nodes.conf")" -gt 1 ] 2>/dev/null; then return; fi
  mkdir -p "$RUN/agent"
  say "repl-diskless-sync $(setting repl-diskless-sync yes) repl-diskless-sync-delay $(setting repl-diskless-sync-delay 5)" \
    "repl-diskless-sync-max-replicas $(setting repl-diskless-sync-max-replicas 0)" >"$RUN/agent/sync-settings"
  printf '%s\n' "repl-diskless-sync yes" "repl-diskless-sync-delay 2147483647" "repl-diskless-sync-max-replicas 0"
}

is_gossamer() { [ "${server##*/}" = gossamer-server ]; }

server=$(command -v gossamer-server || command -v valkey-server || command -v redis-server) || fail "the image has no server"

rm -f "$RUN/agent/unresponsive"
choose_mode
# An append-only file has what a crashed primary has acknowledged; a snapshot does not.
if [ "$FAILOVER_S" -gt 0 ] && [ -e "$DATA/running" ] && [ "$last $mode" != "aof aof" ]; then
  (umask 077 && mkdir -p "$RUN/agent")
  rm -f "$RUN/agent/snapshot"
  if [ "$last" != none ]; then ln -s "$DATA/$snapshot" "$RUN/agent/snapshot"; fi
  # In the background, because a trap waits for a command in the foreground.
  "${0%/*}/ask.sh" starting $((FAILOVER_S + 30)) &
  wait $!
fi

until address=$(address_of "$ANNOUNCE") && [ -n "$address" ]; do
  say "$ANNOUNCE has no address yet"
  sleep 1
done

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
  say "cluster-announce-ip $address"
  say "cluster-announce-hostname ${NODE%:*}"
  if [ $mode = aof ]; then say "appendonly yes"; fi
  zone_directive
  sync_directives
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
  # Replicas and gossamer-reconcile are the user `default`, who must keep the password above and all rights.
  if [ -n "${USERS:-}" ]; then
    awk -v exporter="$exporter" '$1 == "user" && $2 != "default" && $2 != exporter && $2 !~ /["\047]/' "$USERS"
  fi
} >"$RUN/server.conf"

adapt_files
: >"$DATA/running"
exec "${server##*/}" "$RUN/server.conf"
