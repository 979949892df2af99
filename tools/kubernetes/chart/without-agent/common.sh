#!/bin/sh
# What the scripts share. Nodes are written as <host or address>:<port>, an IPv6 address with or without brackets. The client
# takes its password from REDISCLI_AUTH.
# Where the nodes speak TLS, the variable TLS names a folder with tls.crt, tls.key and ca.crt.

if command -v valkey-cli >/dev/null; then client=valkey-cli; else client=redis-cli; fi
if [ -n "${TLS:-}" ]; then client="$client --tls --cacert $TLS/ca.crt --cert $TLS/tls.crt --key $TLS/tls.key"; fi
# Without colours.
export TERM=dumb

say() { printf '%s\n' "$*"; }

fail() {
  say "$*" >&2
  exit 1
}

# host_of <node>: without brackets, as in CLUSTER NODES and for the client's -h.
host_of() {
  bare=${1%:*}
  bare=${bare#\[}
  say "${bare%\]}"
}

# located <node>: the same with the address that its name has now. Fails where it has none.
located() {
  address=$(host_of "$1")
  # Only names are looked up: getent rewrites or rejects an address of a family that the pod has only on its loopback interface.
  case $address in
    *:*) ;;
    *[!0-9.]*) address=$(timeout 5 getent ahosts "$address" | awk 'NR == 1 { print $1 }') ;;
  esac
  [ -n "$address" ] && say "$address:${1##*:}"
}

# ask <node> <word>...: what the node answers; nothing where it is silent for 5 s. A pod that is made anew has another address,
# so that its name is looked up each time.
ask() {
  asked=$(located "$1") || return 0
  shift
  # shellcheck disable=SC2086  # with its options
  timeout 5 $client -h "${asked%:*}" -p "${asked##*:}" "$@" 2>/dev/null | tr -d '\r'
}

# demand <node> <word>...: the same for a command that must succeed.
demand() {
  reply=$(ask "$@")
  [ "$reply" = OK ] || fail "$*: ${reply:-no answer}"
}

# api <path> <option of curl>...: the answer of Kubernetes at the URL in API, with a line for each field. ACCOUNT is a folder with
# `token` and `ca.crt`. The token stays off the command line.
api() {
  path=$1
  shift
  say "Authorization: Bearer $(cat "$ACCOUNT/token")" | curl --silent --fail-with-body --max-time 20 --noproxy '*' \
    --cacert "$ACCOUNT/ca.crt" --header @- --header 'Content-Type: application/json' "$@" "$API/$path?pretty=true"
}

# field <name>: its value in INFO or CLUSTER INFO.
field() { sed -n "s/^$1://p"; }

# comes_true <command>...: tries once a second for PATIENCE_S.
comes_true() {
  tries=0
  until "$@"; do
    tries=$((tries + 1))
    [ "$tries" -lt "${PATIENCE_S:-300}" ] || return 1
    sleep 1
  done
}

# wait_until <what> <command>...: ends the script if it does not come true.
wait_until() {
  awaited=$1
  shift
  comes_true "$@" || fail "timed out waiting until $awaited"
}

# has_slots <node>: whether it is a primary with slots of its own.
has_slots() { ask "$1" cluster nodes | awk '$3 ~ /myself,master/ && NF > 8 { found = 1 } END { exit !found }'; }

# peers <node>: a line `linked|unlinked <ID> <address>` for each node that it knows, itself included. `connected` in CLUSTER NODES
# is not enough, because it also describes a connection attempt that nobody answers. An inbound link proves that the peer is there.
peers() {
  { ask "$1" cluster links; ask "$1" cluster nodes; } | awk '
    NF == 1 && key == "direction" { direction = $1 }
    NF == 1 && key == "node" && direction == "from" { inbound[$1] }
    { key = $1 }
    NF >= 8 {
      linked = $3 ~ /myself/ || ($1 in inbound && $8 == "connected" && $3 !~ /(^|,)(fail|noaddr|handshake)/)
      print linked ? "linked" : "unlinked", $1, $2
    }'
}

# announce <node> <peer>: makes the node send its role to a peer. Redis otherwise waits for its next ping, which gossip can defer.
announce() {
  peer_place=$(located "$2")
  ask "$1" cluster meet "${peer_place%:*}" "${peer_place##*:}" >/dev/null
}

is_alive() { [ "$(ask "$1" ping)" = PONG ]; }

role() { ask "$1" role | head -n 1; }

in_step() { [ "$(ask "$1" info replication | field master_link_status)" = up ]; }

# primaries <node>: those of its cluster that have not failed, as <node>.
primaries() { ask "$1" cluster nodes | awk '$3 ~ /master/ && $3 !~ /fail(,|$)|noaddr/ { sub(/@.*/, "", $2); print $2 }'; }

# has_record <node>: whether its shard replicates synchronously, as far as it knows.
has_record() { [ -n "$(ask "$1" info sync | field sync_record_id)" ]; }

# any_has_record <node>: whether any shard of its cluster does.
any_has_record() {
  for owner in $(primaries "$1"); do
    if has_record "$owner"; then return 0; fi
  done
  return 1
}

# is_in_sync <node>: it serves or could take over, so it has every acknowledged write. True where its shard replicates
# asynchronously. A replica that was away may hold an outdated record, so that record must be the one that its primary has confirmed.
is_in_sync() {
  own=$(ask "$1" info)
  leading=$own
  if [ "$(say "$own" | field role)" = slave ]; then
    [ "$(say "$own" | field sync_enabled)" = 1 ] || return 0
    [ "$(say "$own" | field master_link_status)" = up ] || return 1
    leading=$(ask "$(say "$own" | field master_host):$(say "$own" | field master_port)" info)
  fi
  [ -n "$leading" ] || return 1
  say "$own
$leading" | awk -F: '
    $1 ~ /^sync_(enabled|term|record_id|record_version)$/ { if ($1 in seen && seen[$1] != $2) differs = 1; seen[$1] = $2 }
    $0 == "sync_enabled:1" { enabled = 1 }
    $0 == "sync_is_in_sync:0" { differs = 1 }
    $0 == "sync_state:serving" { serving = 1 }
    $1 == "sync_record_confirmed" { confirmed = $2 }
    END { exit enabled && (differs || !serving || !confirmed) }'
}

# best_replica <node>: the one that can take over and lacks the least of the data, as <node>; nothing where there is none.
best_replica() {
  for candidate in $(ask "$1" info replication | tr ',' '=' |
    awk -F= '/^slave[0-9]+:/ && $6 == "online" { print $8, $2 ":" $4 }' | sort -s -k 1,1nr | cut -d ' ' -f 2); do
    if is_in_sync "$candidate"; then
      say "$candidate"
      return
    fi
  done
}

# step_down <node>: whether it is no primary, or its best replica takes over now.
step_down() {
  [ "$(role "$1")" = master ] || return 0
  replica=$(best_replica "$1")
  [ -n "$replica" ] && fail_over "$1" "$replica"
}

# fail_over <primary> <replica>: whether that replica takes over now.
fail_over() {
  say "$2 takes over: $(ask "$2" cluster failover)"
  # The election gives up after 5 s.
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do
    [ "$(role "$1")" = master ] || return 0
    sleep 0.5
  done
  return 1
}

# close_open_slots <node>: an earlier key-by-key migration in its cluster may have broken off in the middle of a slot.
close_open_slots() {
  entry=$(located "$1")
  if ! $client --cluster check "$entry" >/dev/null; then $client --cluster fix "$entry" --cluster-yes; fi
}
