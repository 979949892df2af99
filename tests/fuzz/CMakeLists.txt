gossamer_fuzz(codec
  SOURCES codec_fuzz.cc
  DEPS gossamer::base gossamer::bus)

gossamer_fuzz(nodes_conf
  SOURCES nodes_conf_fuzz.cc
  DEPS gossamer::cluster)

gossamer_fuzz(reconcile
  SOURCES reconcile_fuzz.cc
  DEPS gossamer::reconcile)

gossamer_fuzz(pod
  SOURCES pod_fuzz.cc
  DEPS gossamer::reconcile)

gossamer_fuzz(loader
  SOURCES loader_fuzz.cc
  DEPS gossamer::base gossamer::sim_scenario)

gossamer_fuzz(cluster_input
  SOURCES cluster_input_fuzz.cc
  DEPS gossamer::base gossamer::resp gossamer::sim_audit gossamer::sim_scenario)

gossamer_fuzz(results
  SOURCES results_fuzz.cc
  DEPS gossamer::base gossamer::sim_sweep)

set(cluster_tests "${PROJECT_SOURCE_DIR}/tests/core/cluster")
gossamer_fuzz(peer
  SOURCES peer_fuzz.cc "${cluster_tests}/mini_cluster.cc"
  DEPS gossamer::cluster)

gossamer_fuzz(recording
  SOURCES recording_fuzz.cc
  DEPS gossamer::base gossamer::sim_record)

gossamer_fuzz(acl
  SOURCES acl_fuzz.cc
  DEPS gossamer::commands)

gossamer_fuzz(request
  SOURCES request_fuzz.cc
  DEPS gossamer::resp)

gossamer_fuzz(collections
  SOURCES collections_fuzz.cc
  DEPS gossamer::keyspace)

gossamer_fuzz(rdb_file
  SOURCES rdb_file_fuzz.cc
  DEPS gossamer::persistence)

gossamer_fuzz(rdb
  SOURCES rdb_fuzz.cc
  DEPS gossamer::persistence)

set(command_tests "${PROJECT_SOURCE_DIR}/tests/core/commands")
gossamer_fuzz(migration
  SOURCES migration_fuzz.cc "${command_tests}/command_rig.cc"
  DEPS gossamer::commands
  TIMEOUT 180)

gossamer_fuzz(aof
  SOURCES aof_fuzz.cc "${command_tests}/command_rig.cc"
  DEPS gossamer::commands)

gossamer_fuzz(replica_session
  SOURCES replica_session_fuzz.cc
  DEPS gossamer::replication)

gossamer_fuzz(sync_text
  SOURCES sync_text_fuzz.cc
  DEPS gossamer::sync gossamer::node)

gossamer_fuzz(script_data
  SOURCES script_data_fuzz.cc
  DEPS gossamer::scripting)

gossamer_fuzz(input_log
  SOURCES input_log_fuzz.cc
  DEPS gossamer::base gossamer_input_log)

if(TARGET gossamer_real_cluster)
  gossamer_fuzz(reply
    SOURCES reply_fuzz.cc
    DEPS gossamer::base gossamer_real_cluster)
endif()

if(TARGET gossamer_guest)
  gossamer_fuzz(guest_output
    SOURCES guest_output_fuzz.cc
    DEPS gossamer_guest_cluster)
  gossamer_fuzz(guest_input
    SOURCES guest_input_fuzz.cc
    DEPS gossamer_guest)
endif()

gossamer_fuzz(app_traffic
  SOURCES app_traffic_fuzz.cc
  DEPS gossamer::sim_app)

gossamer_fuzz(http_response
  SOURCES http_response_fuzz.cc
  DEPS gossamer::sim_app)

gossamer_fuzz(snapshot
  SOURCES snapshot_fuzz.cc "${cluster_tests}/twin_cluster.cc"
  DEPS gossamer::cluster gossamer_input_log)
