gossamer_program(gossamer-reconcile
  SOURCES agent.cc agent.h connections.cc connections.h job_host.cc job_host.h main.cc pod_api.cc pod_api.h probe.cc probe.h
    system.cc system.h volume_files.cc volume_files.h
  DEPS gossamer::reconcile gossamer::storage gossamer_net gossamer_os nlohmann_json::nlohmann_json)
target_compile_definitions(gossamer-reconcile PRIVATE "GOSSAMER_VERSION=\"${PROJECT_VERSION}\"")
gossamer_cold(gossamer-reconcile)
gossamer_self_contained(gossamer-reconcile)
# Of the storage layer, it needs only the header of a snapshot.
target_link_options(gossamer-reconcile PRIVATE LINKER:--gc-sections)
