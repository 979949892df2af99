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

role() { ask "$1" role | head -n 1; }

# The replica that lacks the least of the data, as <node>; nothing where none is in step.
best_replica() {
  ask "$1" info replication | tr ',' '=' | awk -F= '
    /^slave[0-9]+:/ && $6 == "online" && ($8 > most || !best) { most = $8; best = $2 ":" $4 }
    END { print best }'
}

# step_down <node>: whether it is no primary, or its best replica takes over now.
step_down() {
  [ "$(role "$1")" = master ] || return 0
  replica=$(best_replica "$1")
  [ -n "$replica" ] || return 1
  say "$replica takes over: $(ask "$replica" cluster failover)"
  # The election gives up after 5 s.
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do
    [ "$(role "$1")" = master ] || return 0
    sleep 0.5
  done
  return 1
}

agreed() { $client --cluster check "$(located "$1")" | grep -q 'All nodes agree about slots'; }

# rebalance <node> <option>...: slots move between the primaries of its cluster with their keys. An earlier run may have
# broken off in the middle of a slot.
rebalance() {
  PATIENCE_S=60 wait_until "all nodes agree about the slots" agreed "$1"
  entry=$(located "$1")
  shift
  if ! $client --cluster check "$entry" >/dev/null; then $client --cluster fix "$entry" --cluster-yes; fi
  $client --cluster rebalance "$entry" "$@"
}
