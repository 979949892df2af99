# From the ground up; tools/lint/layers.py holds who may include whom. gossamer::cluster stands for all of them.
gossamer_subdirectories(
  settings
  state
  text
  protocol
  start
  command)

gossamer_layer(cluster
  SOURCES
    cluster_node.cc
    snapshot.cc
  HEADERS
    cluster_node.h
    snapshot.h
  DEPS gossamer::cluster_command gossamer::cluster_protocol gossamer::cluster_start)

# g++ 14 warns falsely where snapshot.cc fills a std::optional.
target_compile_options(gossamer_cluster PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
