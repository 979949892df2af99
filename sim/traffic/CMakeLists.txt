gossamer_layer(sim_traffic
  SOURCES
    command_mix.cc command_mix.h
    data_tracker.cc data_tracker.h
    disk_history.cc disk_history.h
    durable_order.cc durable_order.h
    file_checks.cc file_checks.h
    history.cc history.h
    history_checks.cc history_checks.h
    key_order.cc key_order.h
    mixed_clients.cc mixed_clients.h
    mixed_traffic.cc mixed_traffic.h
    serverless_host.h
    specification.cc specification.h
    values.cc values.h
  DEPS gossamer::sim_workload gossamer::sim_node gossamer::sim_scenario gossamer::commands
  PRIVATE_DEPS absl::strings absl::str_format)
