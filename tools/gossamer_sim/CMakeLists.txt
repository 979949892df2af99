# build_id.cc is made at every build, from `git describe`.
set(build_id "${CMAKE_CURRENT_BINARY_DIR}/build_id.cc")
set(write_build_id "${CMAKE_COMMAND}"
  -D "SOURCE=${PROJECT_SOURCE_DIR}" -D "OUT=${build_id}" -P "${CMAKE_CURRENT_SOURCE_DIR}/build_id.cmake")
execute_process(COMMAND ${write_build_id})
add_custom_target(gossamer_build_id
  COMMAND ${write_build_id} BYPRODUCTS "${build_id}" COMMENT "" VERBATIM)

# What other programs and tests share with the command line: running many seeds, reading scenario files.
add_library(gossamer_sim_tool STATIC
  "${build_id}"
  build_info.cc
  build_info.h
  exit_code.cc
  exit_code.h
  progress.cc
  progress.h
  run_pool.cc
  run_pool.h
  scenario_file.cc
  scenario_file.h
  thread_crew.cc
  thread_crew.h)
add_dependencies(gossamer_sim_tool gossamer_build_id)
target_include_directories(gossamer_sim_tool PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(gossamer_sim_tool PRIVATE "GOSSAMER_VERSION=\"${PROJECT_VERSION}\"")
target_link_libraries(gossamer_sim_tool PUBLIC gossamer::sim Threads::Threads PRIVATE gossamer_flags)
gossamer_reuse_pch(gossamer_sim_tool)

# The command line. These are the only sources that include CLI11, so that it is compiled once.
add_library(gossamer_sim_arguments STATIC
  arguments.cc arguments.h
  command_line.cc command_line.h
  completion.cc completion.h
  fuzz_arguments.cc fuzz_arguments.h
  help.cc help.h
  man_page.cc man_page.h
  new_arguments.cc new_arguments.h
  real_arguments.cc real_arguments.h
  study_arguments.cc study_arguments.h)
target_link_libraries(gossamer_sim_arguments
  PUBLIC gossamer_sim_tool gossamer_sweep gossamer_real_cluster PRIVATE gossamer_flags CLI11::CLI11)
gossamer_reuse_pch(gossamer_sim_arguments)
gossamer_cold(gossamer_sim_arguments)

gossamer_program(gossamer-sim
  SOURCES
    check_command.cc
    command_files.cc
    command_files.h
    commands.h
    compare_command.cc
    diff_command.cc
    digests_command.cc
    explain_command.cc
    fidelity_command.cc
    fuzz_block.cc
    fuzz_block.h
    fuzz_campaign.cc
    fuzz_campaign.h
    fuzz_command.cc
    fuzz_file.cc
    fuzz_file.h
    fuzz_merge.cc
    fuzz_merge.h
    fuzz_report.cc
    fuzz_report.h
    file_spool.cc
    file_spool.h
    incident_scenario.cc
    incident_scenario.h
    input_ring.cc
    input_ring.h
    list_command.cc
    load_errors.cc
    load_errors.h
    main.cc
    merge_command.cc
    new_command.cc
    plot_command.cc
    real_command.cc
    replay_command.cc
    replay_node_command.cc
    report_files.cc
    report_files.h
    rerun.cc
    rerun.h
    run_command.cc
    run_outputs.cc
    run_outputs.h
    schema_command.cc
    seed_runs.cc
    seed_runs.h
    shrink_command.cc
    sweep_command.cc
    sweep_report.cc
    sweep_report.h
  DEPS gossamer_sim_arguments gossamer_sim_tool gossamer_sweep gossamer_fidelity gossamer_real_cluster gossamer_input_log
    absl::time nlohmann_json::nlohmann_json)
gossamer_cold(gossamer-sim)

# The man page and the shells' completions, from the program's own description of its command line.
set(man "${PROJECT_BINARY_DIR}/share/man/man1")
set(completions "${PROJECT_BINARY_DIR}/share/completions")
add_custom_command(TARGET gossamer-sim POST_BUILD
  COMMAND "${CMAKE_COMMAND}" -E make_directory "${man}" "${completions}"
  COMMAND gossamer-sim man > "${man}/gossamer-sim.1"
  COMMAND gossamer-sim completion bash > "${completions}/gossamer-sim.bash"
  COMMAND gossamer-sim completion zsh > "${completions}/gossamer-sim.zsh"
  COMMAND gossamer-sim completion fish > "${completions}/gossamer-sim.fish"
  COMMENT "" VERBATIM)
