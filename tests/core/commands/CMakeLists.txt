gossamer_test(commands_test
  SOURCES aof_replay_test.cc collections_test.cc command_rig.cc command_rig.h command_table_test.cc data_digest_test.cc dispatch_test.cc key_events_test.cc keys_test.cc diagnosis_test.cc scripts_test.cc tracking_test.cc
    acknowledgement_test.cc bounds_test.cc migration_rig.h migration_test.cc
    acl_test.cc blocking_test.cc hash_expiry_test.cc primary_stream_test.cc replies_test.cc streams_test.cc strings_test.cc
    eviction_test.cc large_values_test.cc redis_8_test.cc valkey_9_2_test.cc cost_test.cc
    hot_keys_test.cc path_hashes_test.cc redis_values_test.cc
  DEPS gossamer::commands nlohmann_json::nlohmann_json
  DATA)
