gossamer_layer(sim_node
  SOURCES
    bus_access.h
    byte_streams.cc byte_streams.h
    data_thread.h
    info_field.h
    machines.cc machines.h
    node_bus_port.cc node_bus_port.h
    node_clients.cc node_clients.h
    node_dialer.cc node_dialer.h
    node_disk.cc node_disk.h
    node_observer.h
    node_process.cc node_process.h
    resp_client.cc resp_client.h
    scheduler.cc scheduler.h
    simulated_storage.cc
    slot_owners.cc slot_owners.h
    thread_clock.h
  HEADERS clock_drift.h servers.h simulated_storage.h
  DEPS gossamer::sim_engine gossamer::sim_scenario gossamer::node)
