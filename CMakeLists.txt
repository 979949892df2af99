cmake_minimum_required(VERSION 4.4)

include(tools/cmake/GossamerVersion.cmake)

project(gossamer
  VERSION "${GOSSAMER_VERSION}"
  DESCRIPTION "A Valkey-compatible cluster core and its deterministic simulator"
  LANGUAGES CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/tools/cmake")

include(GossamerOptions)
include(GossamerToolchain)
include(GossamerDependencies)
include(GossamerTargets)
include(GossamerTests)

if(GOSSAMER_TESTS)
  enable_testing()
endif()

gossamer_precompiled_headers()
add_subdirectory(core)
add_subdirectory(sim)
add_subdirectory(tools)
add_subdirectory(tests)
if(GOSSAMER_TESTS)
  include(GossamerLint)
endif()
if(PROJECT_IS_TOP_LEVEL)
  gossamer_generated_sources()
endif()
if(GOSSAMER_INSTALL_RULES)
  include(GossamerDocumentation)
  include(GossamerInstall)
endif()
if(GOSSAMER_INSTALL_RULES AND PROJECT_IS_TOP_LEVEL)
  include(GossamerArchive)
  include(GossamerPackages)
endif()
if(GOSSAMER_COVERAGE)
  include(GossamerCoverage)
endif()
