# Sweeps: a line per run of a study, and what the lines say: tables, comparisons, pictures.
gossamer_layer(sim_sweep
  SOURCES
    baseline.cc baseline.h
    compare.cc compare.h
    compare_page.cc compare_page.h
    definitions.cc definitions.h
    figures.cc figures.h
    json_field.h
    judgement.cc judgement.h
    label_layout.cc label_layout.h
    outcome_tally.cc outcome_tally.h
    page_figures.cc page_figures.h
    plot.cc plot.h
    plot_svg.cc plot_svg.h
    regression.cc regression.h
    results.cc results.h
    run_figures.cc run_figures.h
    shard.cc shard.h
    sweep_cell.cc sweep_cell.h
    sweep_file.cc sweep_file.h
    sweep_line.cc sweep_line.h
    sweep_merge.cc sweep_merge.h
    sweep_page.cc sweep_page.h
    sweep_table.cc sweep_table.h
  DEPS gossamer::sim_report nlohmann_json::nlohmann_json)
gossamer_cold(gossamer_sim_sweep ONCE)
