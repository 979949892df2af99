# Measured runs of real clusters, and how well simulated ones fit them.
add_library(gossamer_fidelity STATIC
  fidelity.cc
  fidelity.h
  measured.cc
  measured.h
  rates.cc
  rates.h)
target_include_directories(gossamer_fidelity PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_fidelity PUBLIC gossamer::sim PRIVATE gossamer_flags)
gossamer_reuse_pch(gossamer_fidelity)
gossamer_cold(gossamer_fidelity ONCE)
