# The user's own client program as a guest: gossamer-sim run --app.
add_library(gossamer_guest_app STATIC load_application.h)
if(TARGET gossamer_guest)
  target_sources(gossamer_guest_app PRIVATE
    application_copy.cc
    application_copy.h
    cluster_names.cc
    cluster_names.h
    http_load.cc
    http_load.h
    load_application.cc
    output_recorder.cc
    output_recorder.h
    unmet_needs.cc
    unmet_needs.h
    wire_tap.cc
    wire_tap.h
    written_files.cc
    written_files.h)
  target_link_libraries(gossamer_guest_app PRIVATE gossamer_guest)
else()
  target_sources(gossamer_guest_app PRIVATE no_application.cc)
endif()
target_include_directories(gossamer_guest_app PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_guest_app PUBLIC gossamer::sim_app gossamer::sim_model absl::statusor PRIVATE gossamer_flags absl::strings)
gossamer_reuse_pch(gossamer_guest_app)
gossamer_cold(gossamer_guest_app)
