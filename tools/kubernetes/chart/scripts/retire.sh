#!/bin/sh
# The name under which releases up to 0.4.0 documented this command.
if ! command -v gossamer-reconcile >/dev/null; then
  echo "this image has no gossamer-reconcile; run \`gossamer-reconcile retire\` in the container \`agent\`" >&2
  exit 1
fi
SKIP_UNKNOWN=yes exec gossamer-reconcile retire "$@"
