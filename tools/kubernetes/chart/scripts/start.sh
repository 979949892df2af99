#!/bin/sh
# Starts the server of a pod with the chart's configuration and what only the pod knows. When it starts and which files it loads is
# decided by the agent; see core/reconcile/README.md.
#
#   CONFIG         the chart's configuration
#   DATA           where the server keeps its files; the last word on `dir`
#   RUN            a folder in memory that the agent shares, for the configuration with the password
#   NODE           this node's host name and port, as clients and other nodes find it
#   ANNOUNCE       a name or an address that leads the others here
#   FAILOVER_S     so long the cluster may take to replace a primary
#   AUTH           a folder with the files password and previous-password, if there is a password
#   REDISCLI_AUTH  the password, if that folder lacks it
#   TLS            a folder with tls.crt, tls.key and ca.crt, if the nodes speak TLS
#   USERS          a file with lines `user <name> <rule>...`, if there is one
#   ZONE           the pod's zone, if Kubernetes has labeled the pod with it
#   MACHINE        the pod's Node, if its zone may be read from there, at the URL API with the token and ca.crt in ACCOUNT
#
#   METRICS_PASSWORD  of the user gossamer-metrics, if there is an exporter
set -eu
# A container's first process gets only the signals that it handles.
trap 'rm -f "$RUN/agent/starting"; exit 143' TERM INT

say() { printf '%s\n' "$*"; }

fail() {
  say "$*" >&2
  exit 1
}

# These escape every byte, since a password from a file may end with a newline.
escaped() { od -An -v -tx1 | tr -d ' \n' | sed 's/../\\x&/g'; }
quoted() { printf '"%s"' "$(printf %s "$1" | escaped)"; }

# secret <key>: its escaped value, if the Secret has it.
secret() { if [ -n "${AUTH:-}" ] && [ -e "$AUTH/$1" ]; then escaped <"$AUTH/$1"; fi; }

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

password_directives() {
  password=$(secret password) previous=$(secret previous-password)
  if [ -z "$password" ]; then password=$(printf %s "${REDISCLI_AUTH:-}" | escaped); fi
  if [ -z "$password" ]; then return; fi
  printf '%s\n' "requirepass \"$password\"" "masterauth \"$password\""
  if [ -n "$previous" ] && ! has_acl_file; then say "user default on \">$password\" \">$previous\" ~* &* +@all"; fi
}

# A server refuses `user` beside `aclfile`.
has_acl_file() { grep -qi '^aclfile ' "$CONFIG"; }

server=$(command -v gossamer-server || command -v valkey-server || command -v redis-server) || fail "the image has no server"

# The directory has passwords, and CONFIG REWRITE needs a file that it may write.
umask 077
mkdir -p "$RUN/agent"
# The hook of an earlier container may have been killed while it waited.
(cd "$RUN/agent" && rm -f starting stopping unresponsive directives)
# The kubelet may replace the file, and the agent has to see the same one.
printf '%s\n' "$(cat "$CONFIG")" >"$RUN/agent/config"
CONFIG=$RUN/agent/config
printf %s "${server##*/}" >"$RUN/agent/program"

until address=$(address_of "$ANNOUNCE") && [ -n "$address" ]; do
  say "$ANNOUNCE has no address yet"
  sleep 1
done

# In the background, because a trap waits for a command in the foreground.
"${0%/*}/ask.sh" starting $((FAILOVER_S + 60)) &
wait $!
[ -e "$RUN/agent/directives" ] ||
  fail "the agent has not prepared the start; see its log, and check that rollout.image has the version of the chart"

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
  zone_directive
  cat "$RUN/agent/directives"
  password_directives
  exporter=
  # With `aclfile`, that file has to define the user.
  if [ -n "${METRICS_PASSWORD:-}" ] && ! has_acl_file; then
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

exec "${server##*/}" "$RUN/server.conf"
