gossamer_subdirectories(common data nodes app evidence protocol health)
