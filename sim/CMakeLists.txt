# The simulator's libraries, from the ground up; tools/lint/layers.py holds who may include whom.
gossamer_subdirectories(engine text scenario inventory node clients model check measure report export record audit fuzz sweep)

# gossamer::sim loads a scenario, runs it and reports the run.
gossamer_layer(sim DEPS gossamer::sim_report)
