#!/bin/sh
# Readiness: the node sees every slot served and, as a replica, has its primary's data. With synchronous replication it is in
# the in-sync set, so that the disruption budget protects the other copies until then.
#
#   ready.sh <node>
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

# find_peer <node> <ID> <address in CLUSTER NODES>: introduces the peer if its host name now resolves to another address.
find_peer() {
  IFS='@,' read -r known bus host _ <<END
$3
END
  port=${known##*:}
  # A node erases a peer's address and ports when another node answers there. All pods of a release have the same ports.
  if [ "$port" = 0 ]; then port=${1##*:} bus=$((${1##*:} + 10000)); fi
  peer=$(located "$host:$port") || return 0
  # A cached DNS record may point to an address that now belongs to another cluster, which MEET would merge with this one.
  if [ "$peer" != "$known" ] && [ "$(ask "$peer" cluster myid)" = "$2" ]; then
    ask "$1" cluster meet "${peer%:*}" "$port" "$bus" >/dev/null
  fi
}

# Recreated pods have new addresses. When all are recreated at once, only their host names lead to them. The attempts run in
# parallel, so that unreachable peers cannot make the probe time out, and on a sample, because gossip spreads the other addresses.
find_peers() {
  peers "$1" | grep '^unlinked .*,' | shuf -n 8 | {
    while read -r _ id place; do find_peer "$1" "$id" "$place" & done
    wait
  }
}

find_peers "$1"
state=$(ask "$1" cluster info)
if [ "$(say "$state" | field cluster_state)" != ok ] || [ "$(say "$state" | field cluster_slots_assigned)" != 16384 ]; then
  cause=$(say "$state" | field cluster_sync_missing)
  fail "not every slot is served${cause:+: $cause}"
fi
[ "$(ask "$1" info replication | field master_link_status)" != down ] || fail "the replica has not synced yet"
is_in_sync "$1" || fail "not in the in-sync set of a primary that serves: $(ask "$1" info sync | field sync_missing)"
