#!/bin/sh
# Before a pod ends: a primary hands its slots to a replica, so that clients are sent there instead of losing their server.
#
#   stop.sh <node>
#
#   DATA      as for start.sh
#   LINGER_S  so long the server goes on sending clients to where they find their data
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

if [ "$(ask "$1" info replication | field connected_slaves)" != 0 ]; then
  PATIENCE_S=10 comes_true step_down "$1" || say "no replica took over"
fi
# A primary without save points takes its data with it; start.sh must know.
if [ "$(role "$1")" != master ] || [ -n "$(ask "$1" config get save | tail -n 1)" ]; then rm -f "$DATA/running"; fi
sleep "$LINGER_S"
