gossamer_layer(cluster_command
  SOURCES
    command.cc
    command_slots.cc
    command_table.cc
    command_topology.cc
    explanation.cc
    views.cc
    views_slots.cc
  HEADERS
    command.h
    command_table.h
    explanation.h
    views.h
  DEPS gossamer::cluster_state gossamer::cluster_text
  PRIVATE_DEPS gossamer::cluster_protocol absl::strings)
