gossamer_layer(sim_clients
  SOURCES
    address_set.h
    client_connections.cc
    client_map.cc
    client_result.cc
    clients.cc
    key_reader.cc
    key_reader.h
    map_builder.cc
    map_builder.h
    map_fetcher.cc
    map_fetcher.h
    map_refresher.cc
    map_replies.cc
    map_replies.h
    mixed_clients.cc
    mixed_clients.h
    node_config.cc
    node_config.h
    operator_client.cc
    operator_client.h
    operators.cc
    operators.h
    request_pool.cc
    request_pool.h
    request_series.cc
    resharder.cc
    resharder.h
    retry_policy.cc
    routing_table.cc
    traffic/command_mix.cc
    traffic/command_mix.h
    traffic/history.cc
    traffic/history.h
    traffic/values.cc
    traffic/values.h
    workload_history.h
    write_history.cc
  HEADERS
    client_backend.h
    client_map.h
    client_network.h
    client_result.h
    request_series.h
    clients.h
    data_request.h
    failure_periods.h
    key_values.h
    map_refresher.h
    retry_policy.h
    routing_table.h
    write_history.h
  DEPS gossamer::sim_node gossamer::sim_engine gossamer::sim_scenario gossamer::storage gossamer::commands gossamer::cluster gossamer::base
  PRIVATE_DEPS absl::strings absl::str_format)

# Programs of earlier releases link this library for DataNodes.
target_link_libraries(gossamer_sim_clients INTERFACE $<INSTALL_INTERFACE:gossamer::sim_model>)
