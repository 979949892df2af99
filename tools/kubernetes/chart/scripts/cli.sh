#!/bin/sh
# The image's client, with the pod's port, password and certificate.
#
#   cli.sh <argument of redis-cli>...
if [ -n "${TLS:-}" ]; then set -- --tls --cacert "$TLS/ca.crt" --cert "$TLS/tls.crt" --key "$TLS/tls.key" "$@"; fi
# The variable has the password from the start of the container. The dot keeps a final newline.
if [ -n "${AUTH:-}" ] && [ -s "$AUTH/password" ]; then
  password=$(cat "$AUTH/password" && echo .)
  export REDISCLI_AUTH="${password%.}"
fi
exec "$(command -v valkey-cli || echo redis-cli)" -p "${NODE##*:}" "$@"
