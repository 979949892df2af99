#!/bin/sh
# Turns synchronous replication on or off in every shard, and waits until that has taken effect. It can run again at any time. It
# comes before the pods restart, because a primary with `sync-replication yes` does not serve without a record.
#
#   sync.sh yes|no '<node> <node>...'...      each further argument holds the nodes of one shard
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

wanted=$1
shift

# is_new <node>...: all of them answer, and none has a record. A primary that has lost its own must get it from the others, or it
# would pass for a complete copy.
is_new() {
  for one in "$@"; do
    facts=$(ask "$one" info)
    [ -n "$(say "$facts" | field role)" ] && [ -z "$(say "$facts" | field sync_record_id)" ] || return 1
  done
}

# turn_on <node>...: whether the shard can lose any of these nodes; asks its primary to begin otherwise.
turn_on() {
  if is_new "$@"; then
    for node in "$@"; do
      if [ "$(role "$node")" = master ]; then say "$node enables: $(ask "$node" cluster sync enable)"; fi
    done
  fi
  for node in "$@"; do
    is_in_sync "$node" && [ "$(ask "$node" info sync | field sync_committee_seats)" -ge 3 ] 2>/dev/null || return 1
  done
}

# turn_off <node>...: whether all of them replicate asynchronously. A failover can undo the command, so it is repeated.
turn_off() {
  pending=
  for node in "$@"; do
    state=$(ask "$node" info)
    if [ -z "$state" ]; then pending=yes; fi
    [ "$(say "$state" | field sync_enabled)" = 1 ] || continue
    pending=yes
    if is_new "$@"; then
      say "$node stops waiting for a record: $(ask "$node" config set sync-replication no)"
    elif [ "$(say "$state" | field role)" = master ]; then
      say "$node disables: $(ask "$node" cluster sync disable)"
    fi
  done
  [ -z "$pending" ]
}

# give_up <node>...
give_up() {
  for node in "$@"; do say "$node: $(ask "$node" info sync | grep '^sync_\(state\|missing\):' | tr '\n' ' ')"; done
  fail "timed out setting synchronous replication to $wanted"
}

change=turn_off
if [ "$wanted" = yes ]; then
  change=turn_on
  members=$*
  for member in $members; do
    wait_until "$member answers" is_alive "$member"
    # Such a node could take over without the acknowledged writes.
    [ -n "$(ask "$member" info sync | field sync_enabled)" ] ||
      fail "$member has no synchronous replication; upgrade the image first, with syncReplication.enabled=false"
  done
  # Afterwards nothing could finish a slot that is half moved.
  any_has_record "${members%% *}" || close_open_slots "${members%% *}"
fi
for nodes in "$@"; do
  # shellcheck disable=SC2086  # a list
  comes_true "$change" $nodes || give_up $nodes
done
