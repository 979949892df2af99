gossamer_layer(scripting
  SOURCES bit_library.cc json_decode.cc json_encode.cc lua_state.cc message_pack.cc pattern_functions.cc pattern_matcher.cc
    random_numbers.cc read_only_table.cc register_function.cc replies.cc sandbox.cc script_buffer.cc script_engine.cc script_facts.cc
    script_steps.cc server_table.cc struct_library.cc
  HEADERS libraries.h lua_state.h pattern_functions.h pattern_matcher.h random_numbers.h read_only_table.h register_function.h replies.h
    sandbox.h script_buffer.h script_engine.h script_facts.h script_host.h script_steps.h server_table.h
  DEPS gossamer::resp absl::statusor
  PRIVATE_DEPS absl::flat_hash_map absl::strings Lua::lua)
