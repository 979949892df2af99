gossamer_subdirectories(data nodes app protocol health)
