#!/bin/sh
# Waits until the pod's agent lets the server start or stop; see tools/gossamer_reconcile/agent.h. The limit is for a broken agent.
#
#   ask.sh starting|stopping <limit in seconds>
set -eu
umask 077
mkdir -p "$RUN/agent"
: >"$RUN/agent/$1"
# shellcheck disable=SC2016  # for the inner shell
timeout "$2" sh -c 'while [ -e "$0" ]; do sleep 0.1; done' "$RUN/agent/$1" || echo "the agent has not answered within $2 s"
rm -f "$RUN/agent/$1"
