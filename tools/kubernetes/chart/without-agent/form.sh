#!/bin/sh
# Forms the cluster that the values ask for. It only adds what is missing, so it can run again at any time: it begins, goes on
# where an earlier run broke off, and takes in shards and replicas that are new.
#
#   form.sh '<node> <node>...'...      each argument holds the nodes of one shard
#
#   JOIN       a node of an existing cluster, whose primaries get these nodes as replicas; retire.sh then has these take over
#   REBALANCE  no: slots that have an owner stay there
#   MIGRATION  see rebalance.sh
#   SYNC       yes or no: turns synchronous replication on or off
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

# The name may still lead to what had the address before.
answers() { [ "$(ask "$1" config get cluster-announce-hostname | tail -n 1)" = "${1%:*}" ]; }

assigned() { ask "$1" cluster info | field cluster_slots_assigned; }
has_any_slots() { [ "$(assigned "$1")" -gt 0 ] 2>/dev/null; }
# A primary that synchronous replication has stopped counts too: only the later steps can give it a replica or change the mode.
is_covered() { [ "$(assigned "$1")" = 16384 ] && ask "$1" cluster info | grep -Eq '^cluster_(state:ok|sync_missing:)'; }
is_primary() { [ "$(role "$1")" = master ]; }

# connected <node>: the names of those that it is in touch with.
connected() { peers "$1" | awk '$1 == "linked" { print $2 }'; }

# knows_all <node> <name>...: Redis lists an inbound link only from the peer's next ping on, so none is required.
knows_all() {
  known=$(ask "$1" cluster nodes | awk '$8 == "connected" && $3 !~ /(^|,)(fail|noaddr|handshake)/ { print $1 }')
  shift
  for name in "$@"; do
    case $known in *"$name"*) ;; *) return 1 ;; esac
  done
}

# Finds `members`, all nodes, and `seed`, the one whose cluster the others join.
find_members() {
  members=$*
  seed=${JOIN:-}
  for node in $members; do
    wait_until "$node answers" answers "$node"
    if [ -z "$seed" ] && has_any_slots "$node"; then seed=$node; fi
  done
  if [ -z "$seed" ]; then seed=${members%% *}; fi
}

introduce() {
  names=
  known=$(connected "$seed")
  for member in $members; do
    name=$(ask "$member" cluster myid)
    names="$names $name"
    case $known in
      *"$name"*) ;;
      *)
        say "$member joins"
        place=$(located "$member")
        demand "$seed" cluster meet "${place%:*}" "${place##*:}"
        ;;
    esac
  done
  for member in $members; do
    # shellcheck disable=SC2086  # a list
    wait_until "$member knows all others" knows_all "$member" $names
  done
}

# joined <node>...: the primary of the existing cluster that the nodes of a shard follow; the first one, where they follow none,
# that no node of ours follows.
joined() {
  own=
  for node in "$@"; do own="$own $(ask "$node" cluster myid)"; done
  ask "$seed" cluster nodes | awk -v ours="$names" -v own="$own" '
    $3 ~ /master/ && NF > 8 && !index(ours, $1) { split($2, place, "@"); address[$1] = place[1]; order[++count] = $1 }
    $3 ~ /slave/ && index(ours, $1) { followed[$4] = 1; if (index(own, $1)) chosen = $4 }
    END {
      for (i = 1; !(chosen in address) && i <= count; i++) if (!(order[i] in followed)) chosen = order[i]
      if (!(chosen in address)) exit 1
      print address[chosen]
    }'
}

# leader <node>...: the primary of a shard, or who shall be it.
leader() {
  for node in "$@"; do
    if has_slots "$node"; then
      say "$node"
      return
    fi
  done
  if [ -n "${JOIN:-}" ] && joined "$@"; then return; fi
  for node in "$@"; do
    if is_primary "$node"; then
      say "$node"
      return
    fi
  done
  fail "no primary among $*"
}

# free_slots <first> <last>: the ranges there that nobody owns, as CLUSTER ADDSLOTSRANGE wants them.
free_slots() {
  ask "$seed" cluster nodes | awk -v first="$1" -v last="$2" '
    {
      for (i = 9; i <= NF; i++) if ($i !~ /^\[/) {
        n = split($i, range, "-")
        for (slot = range[1]; slot <= range[n]; slot++) owned[slot]
      }
    }
    END {
      if (NR == 0) exit 1
      for (slot = first; slot <= last + 1; slot++) {
        is_free = slot <= last && !(slot in owned)
        if (is_free && !was_free) printf "%d ", slot
        if (!is_free && was_free) printf "%d ", slot - 1
        was_free = is_free
      }
    }'
}

share_free_slots() {
  shard=0
  for nodes in "$@"; do
    ranges=$(free_slots $((16384 * shard / $#)) $((16384 * (shard + 1) / $# - 1)))
    # shellcheck disable=SC2086  # lists
    if [ -n "$ranges" ]; then demand "$(leader $nodes)" cluster addslotsrange $ranges; fi
    shard=$((shard + 1))
  done
}

# attach_replicas <node>...: whether the nodes of one shard follow its primary and have its data; sees to it otherwise. Another
# one may be the primary at the next try, as pods restart meanwhile after an upgrade.
attach_replicas() {
  primary=$(leader "$@") || return 1
  name=$(ask "$primary" cluster myid)
  for replica in "$@"; do
    [ "$replica" != "$primary" ] || continue
    if ! ask "$replica" cluster nodes | grep -q "myself,slave $name"; then
      say "$replica follows $primary: $(ask "$replica" cluster replicate "$name")"
    fi
    in_step "$replica" || return 1
    # The next shard chooses its primary from the seed's table.
    if [ -n "${JOIN:-}" ] && ! ask "$seed" cluster nodes | grep -q "^$(ask "$replica" cluster myid) .* $name "; then
      announce "$replica" "$seed"
      return 1
    fi
  done
}

is_serving() { primary=$(leader "$@") && is_covered "$primary"; }

find_members "$@"
introduce
if [ "$(assigned "$seed")" != 16384 ]; then share_free_slots "$@"; fi
wait_until "every slot is served" is_covered "$seed"
for nodes in "$@"; do
  # shellcheck disable=SC2086  # a list
  wait_until "one of $nodes has the others as replicas" attach_replicas $nodes
  # A primary that has just started refuses keys for two seconds.
  # shellcheck disable=SC2086  # a list
  wait_until "the primary of $nodes takes keys" is_serving $nodes
done
if [ -z "${JOIN:-}" ]; then
  if [ -n "${SYNC:-}" ]; then "${0%/*}/sync.sh" "$SYNC" "$@"; fi
  if [ "${REBALANCE:-yes}" = yes ]; then "${0%/*}/rebalance.sh" "$seed"; fi
fi
ask "$seed" cluster info | head -n 7
