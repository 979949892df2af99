#!/bin/sh
# Fails over to replicas in other zones until the loss of any zone leaves a majority of the primaries, which elections need. It changes
# nothing if that is already so, if no choice of primaries achieves it, or if a primary announces no zone. It reports problems, but does
# not fail, because the cluster works either way.
#
#   spread.sh '<node> <node>...'...      as form.sh
set -eu
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

zone_of() { ask "$1" config get availability-zone | sed -n 2p; }

# candidates <node>...: a line `<primary> <node> <zone>` for the primary of a shard, and for each replica that could replace it.
candidates() {
  for primary in "$@"; do
    has_slots "$primary" || continue
    for node in "$@"; do
      if [ "$node" = "$primary" ] || { in_step "$node" && is_in_sync "$node"; }; then say "$primary $node $(zone_of "$node")"; fi
    done
  done
}

# plan: reads the candidates, and prints a line `<primary> <replica>` for each failover. Otherwise it prints the reason and fails.
plan() {
  awk '
    # Moves one primary out of a zone: to a zone with room if possible, and otherwise to one that can pass on a primary of its own.
    function relieve(from,    indirect, i) {
      visited[from]
      for (indirect = 0; indirect <= 1; indirect++) for (i = 1; i <= NR; i++) {
        if (zone[chosen[primary[i]]] != from || zone[i] == "" || zone[i] in visited) continue
        if (count[zone[i]] >= limit && !(indirect && count[zone[i]] == limit && relieve(zone[i]))) continue
        chosen[primary[i]] = i
        count[from]--
        count[zone[i]]++
        return 1
      }
      return 0
    }
    function give_up(reason) { print reason; exit 1 }
    { primary[NR] = $1; node[NR] = $2; zone[NR] = substr($0, length($1 $2) + 3) }
    $1 == $2 { chosen[$1] = NR; count[zone[NR]]++; primaries++ }
    END {
      if ("" in count) give_up("a primary announces no zone")
      limit = int((primaries - 1) / 2)
      for (i = 1; i <= NR; i++) while (count[zone[i]] > limit) {
        split("", visited)
        if (!relieve(zone[i])) give_up("with any choice of primaries, one zone has at least half of them")
      }
      for (i = 1; i <= NR; i++) if (chosen[primary[i]] == i && node[i] != primary[i]) print primary[i], node[i]
    }'
}

warn() { say "the loss of a zone may stop the cluster: $*"; }

# shellcheck disable=SC2086  # a list
if ! planned=$(for nodes in "$@"; do candidates $nodes; done | plan); then
  warn "$planned"
  exit
fi
# shellcheck disable=SC2086  # a list
set -- $planned
while [ $# -gt 0 ]; do
  say "moving a primary from zone $(zone_of "$1") to zone $(zone_of "$2")"
  if ! PATIENCE_S=3 comes_true fail_over "$1" "$2"; then
    warn "$2 has not taken over from $1"
    exit
  fi
  shift 2
done
