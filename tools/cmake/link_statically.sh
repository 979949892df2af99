#!/usr/bin/env bash
# Runs a link command with the static versions of Abseil, Protocol Buffers and yaml-cpp. Their CMake packages describe only the
# shared ones, but do list them in the order that a static link needs.
set -euo pipefail

command=()
for argument in "$@"; do
  case $argument in
    */libabsl_*.so* | */libprotobuf.so* | */libyaml-cpp.so*) argument=${argument%.so*}.a ;;
  esac
  command+=("$argument")
done
exec "${command[@]}"
