#!/bin/sh
# Takes nodes out of a cluster without losing a key. A leaving primary hands over to a replica that stays; where there is none,
# its slots move to the other primaries. A run that broke off can be repeated.
#
#   retire.sh <node that stays> <node that leaves>...    a leaving one may also be written by its name in CLUSTER NODES
#
#   LINGER_S   so long the leaving nodes go on sending clients to where their data are
#   MIGRATION  see rebalance.sh
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

seed=$1
shift

table() { ask "$seed" cluster nodes; }

# name_of <node>: what the cluster calls it; nothing where it is no member.
name_of() {
  say "$members" | awk -v id="$1" -v node="$(host_of "$1"):${1##*:}" '{
    split($2, place, /[@,]/)
    port = place[1]; sub(/.*:/, "", port)
    if ($1 == id || place[1] == node || place[3] ":" port == node) print $1
  }'
}

address_of() { table | awk -v name="$1" '$1 == name { sub(/@.*/, "", $2); print $2 }'; }
is_empty() { table | awk -v name="$1" '$1 == name && NF <= 8 { empty = 1 } END { exit !empty }'; }
leaves() { case " $leaving " in *" $1 "*) ;; *) return 1 ;; esac }

# A replica that the seed has not noticed would be passed over.
knows_roles() {
  for entry in $(table | awk '$3 !~ /fail[?]?(,|$)|handshake/ && $8 == "connected" { sub(/@.*/, "", $2); print $2 "=" $4 }'); do
    followed=$(ask "${entry%=*}" cluster nodes | awk '$3 ~ /myself/ { print $4 }')
    if [ -z "$followed" ] || [ "$followed" = "${entry#*=}" ]; then continue; fi
    announce "${entry%=*}" "$seed"
    return 1
  done
}

# hand_over <name>: to a replica that stays, if there is one.
hand_over() {
  for replica in $(table | awk -v name="$1" '$4 == name && $3 ~ /^(myself,)?slave$/ && $8 == "connected" { print $1 }'); do
    if ! leaves "$replica"; then
      wait_until "$replica is in sync" is_in_sync "$(address_of "$replica")"
      say "$replica takes over from $1"
      demand "$(address_of "$replica")" cluster failover
      wait_until "$1 has handed over" is_empty "$1"
      return
    fi
  done
}

# A primary never drops a copy below min-sync-replicas: it would wait for the retired one forever.
check_min_replicas() {
  for primary in $(primaries "$seed"); do
    has_record "$primary" || continue
    shard=$(table | awk -v id="$(ask "$primary" cluster myid)" -v leaving="$leaving" '($1 == id || $4 == id) && !index(leaving, $1)')
    least=$(ask "$primary" config get min-sync-replicas | tail -n 1)
    if [ -n "$shard" ] && [ "$(say "$shard" | wc -l)" -le "$least" ]; then
      fail "the shard of $primary would have fewer replicas than min-sync-replicas $least; lower that first"
    fi
  done
}

# committees_whole: every shard that stays serves, and has confirmed a record that names only nodes which it can reach.
committees_whole() {
  has_table || return 1
  for primary in $(primaries "$seed"); do
    if leaves "$(ask "$primary" cluster myid)"; then continue; fi
    is_in_sync "$primary" || return 1
    linked=$(peers "$primary" | grep '^linked') || return 1
    for named in $(ask "$primary" info sync | sed -n 's/^sync_\(committee\|in_sync\)_nodes://p' | tr ',' ' '); do
      case $linked in *"$named"*) ;; *) return 1 ;; esac
    done
  done
}

# remove <name>...
remove() {
  # A node that went on talking would be added again.
  for name in "$@"; do
    say "$name ends: $(ask "$(address_of "$name")" cluster reset hard)"
  done
  for member in $(table | awk '{ print $1 }'); do
    case " $* " in *" $member "*) continue ;; esac
    for name in "$@"; do
      if leaves "$member"; then
        ask "$(address_of "$member")" cluster forget "$name" >/dev/null
      else
        demand "$(address_of "$member")" cluster forget "$name"
      fi
    done
  done
}

# The leaving nodes may be a majority of another shard's committee, which would never recover if they went together.
remove_one_by_one() {
  for next in $(table | awk '{ print $3 ~ /master/, $1 }' | sort | cut -d ' ' -f 2); do
    leaves "$next" || continue
    wait_until "every committee is complete" committees_whole
    remove "$next"
  done
  wait_until "every committee is complete" committees_whole
}

# Success lets Helm delete the leaving nodes, so no answer must not pass for "no member" or "no slots".
has_table() { members=$(table) && say "$members" | grep -q myself; }

wait_until "$seed answers" has_table
leaving=
for node in "$@"; do
  name=$(name_of "$node")
  if [ -n "$name" ]; then
    leaving="$leaving $name"
  elif has_slots "$node"; then
    fail "$node has slots, but $seed does not know it"
  else
    say "$node is no member"
  fi
done
if [ -z "$leaving" ]; then exit 0; fi
if leaves "$(ask "$seed" cluster myid)"; then fail "the first node must stay"; fi
wait_until "$seed knows the role of every node" knows_roles
check_min_replicas

has_owner=
for name in $leaving; do
  is_empty "$name" || hand_over "$name"
  is_empty "$name" || has_owner=yes
done
# shellcheck disable=SC2086  # a list
if [ -n "$has_owner" ]; then "${0%/*}/rebalance.sh" "$seed" $leaving; fi
for name in $leaving; do
  wait_until "$name has no slots" is_empty "$name"
done

sleep "${LINGER_S:-5}"
# shellcheck disable=SC2086  # a list
if any_has_record "$seed"; then remove_one_by_one; else remove $leaving; fi
say "left:$leaving"
