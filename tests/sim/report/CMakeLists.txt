gossamer_test(sim_report_test
  SOURCES
    document_test.cc
    example_report.h
    explain_reasons_test.cc
    explain_test.cc
    formats_test.cc
    html_report_test.cc
    impact_text_test.cc
    output_filter_test.cc
    report_test.cc
    run_command_test.cc
    stored_names_test.cc
    xml_check.h
  DEPS gossamer::sim_report nlohmann_json::nlohmann_json
  LABELS unit)

# What would end a script of the page early is refused when it is embedded.
set(trial "${PROJECT_BINARY_DIR}/gen/embed_text_test")
file(WRITE "${trial}/ends.js" "const text = \"</script>\";\n")
gossamer_add_ctest(embed_text
  COMMAND "${CMAKE_COMMAND}" -D "OUT=${trial}/out.cc" -D HEADER=trial.h -D "TEXTS=kTrial=${trial}/ends.js"
    -P "${PROJECT_SOURCE_DIR}/tools/cmake/embed_text.cmake"
  LABELS unit)
set_tests_properties(embed_text PROPERTIES PASS_REGULAR_EXPRESSION "holds[ \n]+</script")
