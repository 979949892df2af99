#!/bin/sh
# Readiness: the node sees every slot served and, as a replica, has its primary's data.
#
#   ready.sh <node>
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

# Pods that are made anew have new addresses. When all are at once, nobody finds anybody but by name. The name may lead to what
# had the address before, or has it since: only the node that is meant will do.
find_peers() {
  ask "$1" cluster nodes | awk '$8 == "disconnected" { print $1, $2 }' | while IFS=' @,' read -r id known bus host _; do
    peer=$(located "${host:-}:${known##*:}") || continue
    if [ "$peer" != "$known" ] && [ "$(ask "$peer" cluster myid)" = "$id" ]; then
      ask "$1" cluster meet "${peer%:*}" "${peer##*:}" "$bus" >/dev/null
    fi
  done
}

find_peers "$1"
state=$(ask "$1" cluster info)
if [ "$(say "$state" | field cluster_state)" != ok ] || [ "$(say "$state" | field cluster_slots_assigned)" != 16384 ]; then
  fail "not every slot is served"
fi
[ "$(ask "$1" info replication | field master_link_status)" != down ] || fail "the replica has not synced yet"
