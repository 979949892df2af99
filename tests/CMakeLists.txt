gossamer_subdirectories(bench)
if(NOT GOSSAMER_TESTS)
  return()
endif()

include(suites.cmake)

# As a compiler option, the path would keep clones from sharing any test in the compiler cache.
file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/gen/for_tests/tests/source_dir.h"
  CONTENT "#pragma once\n#define GOSSAMER_SOURCE_DIR \"@PROJECT_SOURCE_DIR@\"\n" @ONLY)

# Mirrors the sources: tests/core/base tests core/base. A directory joins as soon as it has a CMakeLists.txt.
gossamer_subdirectories(
  support
  core
  core/base
  core/slots
  core/bus
  core/cluster
  core/resp
  core/reconcile
  core/keyspace
  core/scripting
  core/replication
  core/sync
  core/persistence
  core/commands
  core/node
  sim
  sim/engine
  sim/node
  sim/clients
  sim/check/app
  sim/check/common
  sim/check/data
  sim/check/evidence
  sim/check/nodes
  sim/model
  sim/audit
  sim/check/protocol
  sim/text
  sim/scenario
  sim/inventory
  sim/measure
  sim/report
  sim/export
  sim/record
  sim/fuzz
  sim/sweep
  tools
  tools/dev
  tools/gossamer_sim
  tools/gossamer_server
  tools/fidelity
  tools/guest/linux
  tools/guest/app
  tools/guest/cluster
  tools/input_log
  tools/many_machines
  tools/os
  tools/real_cluster
  tools/wireshark
  golden
  scenarios
  determinism
  models
  fuzz
  interop
  kubernetes
  package
  released
  docs
  browser)
