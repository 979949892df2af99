#!/bin/sh
# Forms the cluster, and has Kubernetes make those pods anew that are older than their StatefulSet: one at a time, all replicas
# first. So each shard fails over once, and a version that does not come up never reaches a primary. A run that broke off can be
# repeated.
#
#   roll.sh '<node> <node>...'...      as form.sh; a host name begins with that of its pod
#
#   API        the URL of Kubernetes' API server
#   ACCOUNT    a folder with `token` and `ca.crt` for it
#   NAMESPACE  of the pods
#   SPREAD     yes: ends with spread.sh
#
# It passes its other variables to form.sh.
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

command -v curl >/dev/null || fail "this image has no curl: set rollout.image to that of gossamer-server, or rollout.order=ordinal"
pods=api/v1/namespaces/$NAMESPACE/pods

# value <name>: of the first such field in $answer.
value() { say "$answer" | sed -n "s/^ *\"$1\": \"\{0,1\}\([^\",]*\).*/\1/p" | head -n 1; }

# look <pod>: finds its `revision`, the `wanted` one and whether it is `ready`. Fails while that is not settled.
look() {
  answer=$(api "apis/apps/v1/namespaces/$NAMESPACE/statefulsets/${1%-*}") || return 1
  [ "$(value observedGeneration)" = "$(value generation)" ] || return 1
  wanted=$(value updateRevision)
  answer=$(api "$pods/$1") || return 1
  revision=$(value controller-revision-hash)
  ready=$(say "$answer" | awk -F'"' '$2 == "type" { type = $4 } type == "Ready" && $2 == "status" { print $4; exit }')
}

is_old() {
  comes_true look "$1" || fail "cannot get the status of pod $1: ${answer:-no answer from $API}"
  [ "$revision" != "$wanted" ]
}

is_renewed() { look "$1" && [ "$revision" = "$wanted" ] && [ "$ready" = True ]; }

# An eviction is refused while the disruption budget has no room.
evict() { answer=$(api "$pods/$1/eviction" --data "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"$1\"}}"); }

# others_in_sync <node> <node of its shard>...
others_in_sync() {
  spared=$1
  shift
  for other in "$@"; do
    [ "$other" = "$spared" ] || is_in_sync "$other" || return 1
  done
}

# spare <node> <node of its shard>...: waits until the shard can do without it. Readiness says the same, but some seconds late.
spare() { if has_record "$1"; then wait_until "the other copies of $1 are in sync" others_in_sync "$@"; fi; }

renew() {
  say "$1 restarts"
  comes_true evict "$1" || fail "$1 cannot be evicted: $answer"
  wait_until "$1 is ready again" is_renewed "$1"
}

# has_last_copy <node>: it holds keys or is in the in-sync set, and no primary feeds it. Then it may have to take over.
has_last_copy() {
  [ "$(ask "$1" dbsize)" -gt 0 ] 2>/dev/null || [ "$(ask "$1" info sync | field sync_is_in_sync)" = 1 ] || return 1
  ! ask "$1" info replication | grep -q '^master_link_status:up'
}

members=$*
# What an earlier upgrade broke serves nobody, and would keep this one from mending it.
for node in $members; do
  if is_old "${node%%.*}" && [ "$ready" != True ] && ! has_slots "$node" && ! has_last_copy "$node"; then
    say "${node%%.*} is not ready and restarts at once"
    answer=$(api "$pods/${node%%.*}" --request DELETE) || fail "${node%%.*} cannot be deleted: $answer"
  fi
done
"${0%/*}/form.sh" "$@"
for nodes in "$@"; do
  for node in $nodes; do
    if is_old "${node%%.*}" && [ "$(role "$node")" = slave ]; then
      # shellcheck disable=SC2086  # a list
      spare "$node" $nodes
      renew "${node%%.*}"
    fi
  done
done
for nodes in "$@"; do
  for node in $nodes; do
    is_old "${node%%.*}" || continue
    # shellcheck disable=SC2086  # a list
    spare "$node" $nodes
    # stop.sh would hand over too, but cannot keep the pod from ending when no replica takes over.
    if [ "$node" != "$nodes" ] && has_slots "$node"; then
      PATIENCE_S=10 wait_until "a replica has taken over from $node" step_down "$node"
      # shellcheck disable=SC2086  # a list
      spare "$node" $nodes
    fi
    renew "${node%%.*}"
  done
done
if [ "${SPREAD:-}" = yes ] && [ -z "${JOIN:-}" ]; then "${0%/*}/spread.sh" "$@"; fi
