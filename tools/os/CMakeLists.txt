# The files, clocks and sockets that several programs use.
add_library(gossamer_os STATIC
  atomic_file.cc atomic_file.h
  line_writer.cc line_writer.h
  server_clock.h
  text_decoding.cc text_decoding.h)
target_include_directories(gossamer_os PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(gossamer_os PUBLIC gossamer::base absl::status absl::statusor PRIVATE gossamer_flags absl::strings)
gossamer_reuse_pch(gossamer_os)

gossamer_subdirectories(net)
