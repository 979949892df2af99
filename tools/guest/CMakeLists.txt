# Unmodified programs in the simulator. They are below tools/ because they start processes.
gossamer_subdirectories(linux server app cluster)
