# The examples of API.md. They name no C++ standard, so they get the one that the package asks for.
cmake_minimum_required(VERSION 4.4)
project(examples LANGUAGES CXX)
find_package(gossamer 0.6 REQUIRED CONFIG)
add_executable(run_scenario run_scenario.cc)
target_link_libraries(run_scenario PRIVATE gossamer::sim)
add_executable(host_a_node host_a_node.cc)
target_link_libraries(host_a_node PRIVATE gossamer::cluster)
