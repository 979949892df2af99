#!/bin/sh
# Liveness: the server answers. That it is loading, or has lost its cluster, is no reason to start it again.
#
#   alive.sh <node>
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

[ -n "$(ask "$1" ping)" ]
