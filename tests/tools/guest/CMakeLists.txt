if(NOT TARGET gossamer_guest OR GOSSAMER_SANITIZE)
  return()
endif()

add_executable(test_guest test_guest.cc)
target_link_libraries(test_guest PRIVATE gossamer_flags Threads::Threads)
set_target_properties(test_guest PROPERTIES ENABLE_EXPORTS ON)
gossamer_test_flags(test_guest)

gossamer_test(guest_test
  SOURCES executable_test.cc file_system_test.cc machine_test.cc test_world.h
  DEPS gossamer_guest)
target_compile_definitions(guest_test PRIVATE "TEST_GUEST=\"$<TARGET_FILE:test_guest>\"")
add_dependencies(guest_test test_guest)

gossamer_test(guest_servers_test SOURCES servers_test.cc test_world.h DEPS gossamer_guest LABELS interop)
target_compile_definitions(guest_servers_test PRIVATE "GOSSAMER_SERVER=\"$<TARGET_FILE:gossamer-server>\"")
add_dependencies(guest_servers_test gossamer-server)
