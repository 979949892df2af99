if(NOT TARGET gossamer_guest OR GOSSAMER_SANITIZE)
  return()
endif()

add_executable(test_guest test_guest.cc)
target_link_libraries(test_guest PRIVATE gossamer_flags Threads::Threads)
set_target_properties(test_guest PROPERTIES ENABLE_EXPORTS ON)
gossamer_test_flags(test_guest)

add_executable(portable_guest portable_guest.cc)
target_link_libraries(portable_guest PRIVATE gossamer_flags)
gossamer_test_flags(portable_guest)

gossamer_test(guest_test
  SOURCES application_test.cc command_test.cc executable_test.cc file_system_test.cc machine_test.cc observation_test.cc
    changed_lines_test.cc linux_test.cc output_checks_test.cc portable_test.cc self_description_test.cc
    python_test.h scratch_directory.h test_world.h
  DEPS gossamer_guest_cluster)
target_compile_definitions(guest_test PRIVATE "TEST_GUEST=\"$<TARGET_FILE:test_guest>\""
  "PORTABLE_GUEST=\"$<TARGET_FILE:portable_guest>\"")
add_dependencies(guest_test portable_guest test_guest)

# Some distributions package the static C library separately.
execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -print-file-name=libc.a OUTPUT_VARIABLE static_libc OUTPUT_STRIP_TRAILING_WHITESPACE)
if(IS_ABSOLUTE "${static_libc}")
  add_executable(static_guest static_guest.cc)
  target_link_options(static_guest PRIVATE -static -pthread)
  set_target_properties(static_guest PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_compile_definitions(guest_test PRIVATE "STATIC_GUEST=\"$<TARGET_FILE:static_guest>\"")
  add_dependencies(guest_test static_guest)
endif()

gossamer_test(guest_servers_test SOURCES servers_test.cc test_world.h DEPS gossamer_guest LABELS interop)
target_compile_definitions(guest_servers_test PRIVATE "GOSSAMER_SERVER=\"$<TARGET_FILE:gossamer-server>\"")
add_dependencies(guest_servers_test gossamer-server)

add_executable(faulty_server faulty_server.cc)
target_compile_options(faulty_server PRIVATE -O0 -g -U_FORTIFY_SOURCE -fsanitize=address)
target_link_options(faulty_server PRIVATE -fsanitize=address)
set_target_properties(faulty_server PROPERTIES ENABLE_EXPORTS ON)

foreach(part Runs Failures Commands)
  string(TOLOWER ${part} name)
  gossamer_add_ctest(binary_${name}_test
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/binary_test.py" $<TARGET_FILE:gossamer-sim> $<TARGET_FILE:gossamer-server>
      $<TARGET_FILE:faulty_server> ${part}
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)
endforeach()

gossamer_add_ctest(binary_parity_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/parity_test.py" $<TARGET_FILE:gossamer-sim> $<TARGET_FILE:gossamer-server>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

add_library(data_faults MODULE data_faults.cc)
gossamer_add_ctest(binary_judge_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/judge_test.py" $<TARGET_FILE:gossamer-sim> $<TARGET_FILE:data_faults>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

foreach(part Gate Configuration)
  string(TOLOWER ${part} name)
  gossamer_add_ctest(binary_${name}_test
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/gate_test.py" $<TARGET_FILE:gossamer-sim> $<TARGET_FILE:data_faults>
      $<TARGET_FILE:faulty_server> ${part}
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)
endforeach()

gossamer_add_ctest(binary_slow_gate_test
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/gate_test.py" $<TARGET_FILE:gossamer-sim> $<TARGET_FILE:data_faults>
    $<TARGET_FILE:faulty_server> SlowGate
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools slow)

gossamer_add_ctest(fuzz_campaign_binary_errors
  COMMAND gossamer-sim fuzz --quiet --binary $<TARGET_FILE:gossamer-server> --errors --nodes 3..6 --seeds 1..8 --jobs 1
    --findings "${CMAKE_CURRENT_BINARY_DIR}/findings"
  LABELS tools)
