gossamer_test(scenario_test
  SOURCES
    diagnostics_test.cc
    fault_table_test.cc
    file_text_test.cc
    layout_test.cc
    loader_errors_test.cc
    loader_operations_test.cc
    loader_test.cc
    node_lines_test.cc
    node_list_test.cc
    releases_test.cc
    scenario_text_test.cc
    schema_table_test.cc
    shipped_test.cc
    study_test.cc
    units_test.cc
    zones_test.cc
  DEPS gossamer::sim_scenario
  LABELS unit
  DATA)
