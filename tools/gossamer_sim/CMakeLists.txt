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
  run/arguments.cc
  run/arguments.h
  run/build_info.cc
  run/build_info.h
  run/exit_code.cc
  run/exit_code.h
  run/contention.h
  run/huge_pages.cc
  run/huge_pages.h
  run/programs.h
  run/progress.cc
  run/progress.h
  run/repeat_check.cc
  run/repeat_check.h
  run/run_pool.cc
  run/run_pool.h
  run/scenario_file.cc
  run/scenario_file.h
  run/thread_crew.cc
  run/thread_crew.h
  run/trial_start.cc
  run/trial_start.h)
add_dependencies(gossamer_sim_tool gossamer_build_id)
target_include_directories(gossamer_sim_tool PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_definitions(gossamer_sim_tool PRIVATE "GOSSAMER_VERSION=\"${PROJECT_VERSION}\"")
target_link_libraries(gossamer_sim_tool PUBLIC gossamer::sim Threads::Threads PRIVATE gossamer_flags gossamer_os)
gossamer_reuse_pch(gossamer_sim_tool)

# What `run` and the demo share besides: a series of runs, and its reports.
add_library(gossamer_sim_series STATIC
  output/file_spool.cc output/file_spool.h
  output/guarded_main.cc output/guarded_main.h
  output/report_files.cc output/report_files.h
  output/run_and_report.cc output/run_and_report.h
  run/seed_runs.cc run/seed_runs.h)
target_link_libraries(gossamer_sim_series PUBLIC gossamer_sim_tool PRIVATE gossamer_flags nlohmann_json::nlohmann_json)
gossamer_reuse_pch(gossamer_sim_series)
gossamer_cold(gossamer_sim_series ONCE)

# All that `tools/dev demo` builds. Every library that it links makes a new user wait longer.
gossamer_program(gossamer-demo SOURCES demo.cc DEPS gossamer_sim_series)
gossamer_cold(gossamer-demo ONCE)
gossamer_self_contained(gossamer-demo)

# How commands declare their options, and the options that several of them have.
add_library(gossamer_sim_cli STATIC
  cli/cluster_arguments.cc cli/cluster_arguments.h
  cli/command.cc cli/command.h
  cli/command_files.cc cli/command_files.h
  cli/command_line.cc cli/command_line.h
  cli/help.cc cli/help.h
  cli/program_options.cc cli/program_options.h
  cli/shared_options.cc cli/shared_options.h)
target_link_libraries(gossamer_sim_cli
  PUBLIC gossamer_sim_tool gossamer::sim_inventory gossamer::sim_sweep gossamer_guest_app gossamer_guest_cluster
  PRIVATE gossamer_flags CLI11::CLI11)
gossamer_reuse_pch(gossamer_sim_cli)
gossamer_cold(gossamer_sim_cli ONCE)

gossamer_program(gossamer-sim
  SOURCES
    input/cluster_sources.cc
    input/cluster_sources.h
    input/connection_advice.cc
    input/connection_advice.h
    input/contents_reader.cc
    input/contents_reader.h
    input/live_cluster.cc
    input/live_cluster.h
    input/live_topology.cc
    input/live_topology.h
    input/node_probe.cc
    input/node_probe.h
    input/node_session.cc
    input/node_session.h
    input/password.cc
    input/password.h
    input/read_cluster.cc
    input/read_cluster.h
    input/replication_login.cc
    input/replication_login.h
    output/load_errors.cc
    output/load_errors.h
    output/run_outputs.cc
    output/run_outputs.h
    output/sweep_report.cc
    output/sweep_report.h
    fuzz/fuzz_block.cc
    fuzz/fuzz_block.h
    fuzz/fuzz_campaign.cc
    fuzz/fuzz_campaign.h
    fuzz/fuzz_file.cc
    fuzz/fuzz_file.h
    fuzz/fuzz_merge.cc
    fuzz/fuzz_merge.h
    fuzz/fuzz_report.cc
    fuzz/fuzz_report.h
    fuzz/base_observations.cc
    fuzz/base_observations.h
    fuzz/base_program.cc
    fuzz/base_program.h
    fuzz/finding_folder.cc
    fuzz/finding_folder.h
    fuzz/gate_report.cc
    fuzz/gate_report.h
    fuzz/search_request.cc
    fuzz/search_request.h
    fuzz/second_opinion.cc
    fuzz/second_opinion.h
    replay/incident_scenario.cc
    replay/incident_scenario.h
    replay/input_ring.cc
    replay/input_ring.h
    replay/rerun.cc
    replay/rerun.h
    commands/audit_command.cc
    commands/check_command.cc
    commands/commands.h
    commands/compare_command.cc
    commands/completion_command.cc
    commands/diff_command.cc
    commands/digests_command.cc
    commands/explain_command.cc
    commands/fidelity_command.cc
    commands/fuzz_command.cc
    commands/list_command.cc
    commands/man_command.cc
    commands/merge_command.cc
    commands/new_command.cc
    commands/plot_command.cc
    commands/real_command.cc
    commands/real_command.h
    commands/replay_command.cc
    commands/replay_node_command.cc
    commands/run_command.cc
    commands/schema_command.cc
    commands/shrink_command.cc
    commands/sweep_command.cc
    main.cc
  DEPS gossamer_sim_cli gossamer_sim_series gossamer::sim_audit_report gossamer::sim_export gossamer::sim_fuzz gossamer::sim_record
    gossamer_fidelity gossamer_real_cluster gossamer_input_log gossamer_net gossamer_os absl::time nlohmann_json::nlohmann_json)
gossamer_cold(gossamer-sim ONCE)
gossamer_self_contained(gossamer-sim)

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
