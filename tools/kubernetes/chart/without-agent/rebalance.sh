#!/bin/sh
# Moves slots with their keys until the primaries have equal shares, and the leaving ones none. A run that broke off can be repeated.
#
#   rebalance.sh <node> <ID of a node that leaves>...
#
#   MIGRATION  atomic: uses CLUSTER MIGRATESLOTS also where no shard replicates synchronously
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

seed=$1
shift
leaving=$*

agreed() { $client --cluster check "$(located "$seed")" | grep -q 'All nodes agree about slots'; }

# is_idle <node>: it answers, and takes part in no atomic migration.
is_idle() {
  is_alive "$1" && ask "$1" cluster getslotmigrations | awk '
    key == "state" && $0 !~ /^(success|failed|cancelled)$/ { busy = 1 }
    { key = $0 }
    END { exit busy }'
}

# Copying takes as long as the data need; the servers end a migration that makes no progress.
settle() {
  for primary in $(primaries "$seed"); do
    until is_idle "$primary"; do
      wait_until "$primary answers" is_alive "$primary"
      sleep 0.2
    done
  done
  wait_until "all nodes agree about the slots" agreed
}

# next_move <percent>: `<source node> <target ID> <first slot> <last slot>...`, or nothing if every primary is that close to its
# share. A move has at most 1024 slots, which bounds what a failure wastes and what the source must buffer.
next_move() {
  ask "$seed" cluster nodes | awk -v leaving="$leaving" -v percent="$1" '
    $3 ~ /master/ && $3 !~ /noaddr|handshake/ {
      id[++count] = $1
      address[count] = $2; sub(/@.*/, "", address[count])
      for (i = 9; i <= NF; i++) if ($i !~ /^\[/) {
        n = split($i, range, "-")
        for (slot = range[1] + 0; slot <= range[n] + 0; slot++) { owner[slot] = count; has[count]++; total++ }
      }
      if (!index(leaving, $1)) staying++
    }
    END {
      if (total != 16384 || !staying) exit 1
      # A share is rounded up or down. A primary that is at either needs nothing, but can give or take the odd slot.
      least = int(total / staying); most = least + (total % staying > 0)
      for (i = 1; i <= count; i++) {
        leaves = index(leaving, id[i])
        over = has[i] - (leaves ? 0 : most); under = leaves ? 0 : least - has[i]
        if ((leaves && has[i]) || over * 100 > least * percent || under * 100 > least * percent) needed = 1
        rank = leaves && has[i] ? total + has[i] : has[i]
        if (!source || rank > source_rank) { source = i; source_rank = rank; surplus = over }
        if (!leaves && (!target || has[i] < has[target])) target = i
      }
      if (!needed) exit
      size = surplus < least - has[target] ? surplus : least - has[target]
      if (size < 1) size = 1
      if (size > 1024) size = 1024
      printf "%s %s", address[source], id[target]
      for (slot = 0; slot <= total; slot++) {
        moves = size > 0 && slot in owner && owner[slot] == source
        if (moves != moved) printf " %d", moves ? slot : slot - 1
        moved = moves; size -= moves
      }
      print ""
    }'
}

# migrate <source node> <target ID> <first slot> <last slot>...
migrate() {
  source=$1 target=$2
  shift 2
  say "slots $* move from $source to $target: $(ask "$source" cluster migrateslots slotsrange "$@" node "$target")"
}

# Each move is planned from the current owners, so one that failed is tried again, also with another primary after a failover.
move_atomically() {
  settle
  # As redis-cli does, it leaves a cluster alone that is within 2 %.
  move=$(next_move 2) || fail "$seed does not see an owner for every slot"
  failures=0
  while [ -n "$move" ]; do
    # shellcheck disable=SC2086  # a list
    migrate $move
    settle
    tried=$move
    move=$(next_move 0) || fail "$seed does not see an owner for every slot"
    if [ "$move" = "$tried" ]; then
      failures=$((failures + 1))
      [ "$failures" -lt "${PATIENCE_S:-30}" ] || fail "the slots do not move: $(ask "${move%% *}" cluster getslotmigrations | head -n 24)"
      sleep 1
    else
      failures=0
    fi
  done
}

move_key_by_key() {
  weights=$(ask "$seed" cluster nodes | awk -v leaving="$leaving" '$3 ~ /master/ && index(leaving, $1) { printf " %s=0", $1 }')
  # shellcheck disable=SC2086  # a list
  $client --cluster rebalance "$(located "$seed")" --cluster-use-empty-masters ${weights:+--cluster-weight $weights}
}

PATIENCE_S=60 wait_until "all nodes agree about the slots" agreed
if any_has_record "$seed"; then
  move_atomically
else
  close_open_slots "$seed"
  if [ "${MIGRATION:-}" = atomic ]; then move_atomically; else move_key_by_key; fi
fi
