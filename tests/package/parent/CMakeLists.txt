# A user's project that fetches Gossamer, as tools/manual/start/install.md shows it. -DURL and -DCOMMIT say from where.
cmake_minimum_required(VERSION 3.25)
project(parent LANGUAGES CXX)
enable_testing()

include(FetchContent)
FetchContent_Declare(gossamer GIT_REPOSITORY "${URL}" GIT_TAG "${COMMIT}")
FetchContent_MakeAvailable(gossamer)

add_executable(run_scenario run_scenario.cc)
target_link_libraries(run_scenario PRIVATE gossamer::sim)
install(TARGETS run_scenario)

add_test(NAME outage COMMAND gossamer-sim run "${CMAKE_CURRENT_SOURCE_DIR}/quickstart.yaml" --seed 1)
