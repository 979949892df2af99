#!/bin/sh
# Takes nodes out of a cluster without losing a key. A leaving primary hands over to a replica that stays; where there is none,
# its slots move to the other primaries. A run that broke off can be repeated.
#
#   retire.sh <node that stays> <node that leaves>...    a leaving one may also be written by its name in CLUSTER NODES
#
#   LINGER_S  so long the leaving nodes go on sending clients to where their data are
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

# hand_over <name>: to a replica that stays, if there is one.
hand_over() {
  for replica in $(table | awk -v name="$1" '$4 == name && $3 ~ /^(myself,)?slave$/ && $8 == "connected" { print $1 }'); do
    if ! leaves "$replica"; then
      say "$replica takes over from $1"
      demand "$(address_of "$replica")" cluster failover
      wait_until "$1 has handed over" is_empty "$1"
      return
    fi
  done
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

weights=
for name in $leaving; do
  is_empty "$name" || hand_over "$name"
  is_empty "$name" || weights="$weights $name=0"
done
# shellcheck disable=SC2086  # a list
if [ -n "$weights" ]; then rebalance "$seed" --cluster-use-empty-masters --cluster-weight $weights; fi
for name in $leaving; do
  wait_until "$name has no slots" is_empty "$name"
done

sleep "${LINGER_S:-5}"
# A node that went on talking would be added again.
for name in $leaving; do
  say "$name ends: $(ask "$(address_of "$name")" cluster reset hard)"
done
for member in $(table | awk '{ print $1 }'); do
  leaves "$member" && continue
  for name in $leaving; do
    demand "$(address_of "$member")" cluster forget "$name"
  done
done
say "left:$leaving"
