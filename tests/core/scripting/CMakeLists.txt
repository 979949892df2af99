gossamer_test(scripting_test
  SOURCES pattern_functions_test.cc script_engine_test.cc script_facts_test.cc
  DEPS gossamer::scripting Lua::lua)
