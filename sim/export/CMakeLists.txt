gossamer_proto(perfetto_proto PROTOS perfetto.proto)

gossamer_layer(sim_export
  SOURCES
    failure_flags.cc
    node_log.cc
    pcap_writer.cc
    pcapng.cc
    perfetto_stream.cc
    perfetto_writer.cc
    tcp_packet.cc
  HEADERS
    failure_flags.h
    node_log.h
    pcap_writer.h
    pcapng.h
    perfetto_stream.h
    perfetto_writer.h
    tcp_packet.h
  DEPS
    gossamer::sim_model
    gossamer::sim_report
    absl::flat_hash_map
  PRIVATE_DEPS gossamer::perfetto_proto absl::strings absl::str_format)
gossamer_cold(gossamer_sim_export)
