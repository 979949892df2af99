#!/bin/sh
# The image's client, with the pod's port, password and certificate.
#
#   cli.sh <argument of redis-cli>...
terminal=${TERM:-dumb}
# shellcheck source-path=SCRIPTDIR source=common.sh
. "${0%/*}/common.sh"

# shellcheck disable=SC2086  # with its options
TERM=$terminal exec $client -p "${NODE##*:}" "$@"
