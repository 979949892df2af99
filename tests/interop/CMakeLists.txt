# gossamer-server among real servers. Needs the Debian packages redis-server, redis-tools, python3-redis, tshark, iproute2,
# systemd and npm, and fails without them. What needs root says that it is skipped.
if(NOT TARGET gossamer-server OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

# gossamer_interop(<subject> <cost> [arguments]): <subject>_test.py as one ctest entry. COST is the seconds that it takes on a quiet
# machine, so that the long ones begin first and the others run beside them.
function(gossamer_interop subject cost)
  gossamer_add_ctest(interop_${subject}
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/${subject}_test.py"
      $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim> ${ARGN}
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop TIMEOUT 600)
  set_tests_properties(interop_${subject} PROPERTIES COST ${cost})
endfunction()

# gossamer_interop_slow(<name> <subject> [arguments]): these depend on real times, so nothing runs beside them.
function(gossamer_interop_slow name subject)
  gossamer_add_ctest(interop_${name}
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/${subject}_test.py"
      $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim> ${ARGN}
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1800)
  set_tests_properties(interop_${name} PROPERTIES RUN_SERIAL TRUE)
endfunction()

# gossamer_interop_data(<subject> <cost>): a slow test of the suite `data`. These mostly wait, so they run beside each other.
function(gossamer_interop_data subject cost)
  gossamer_interop_slow(${subject} ${subject})
  set_tests_properties(interop_${subject} PROPERTIES RUN_SERIAL FALSE COST ${cost})
endfunction()

gossamer_program(decode_capture SOURCES decode_capture.cc DEPS gossamer::bus)

# Tests preload it into servers; see machine_faults.py.
add_library(machine_faults MODULE machine_faults.cc)
target_link_libraries(machine_faults PRIVATE gossamer_flags ${CMAKE_DL_LIBS})
set_target_properties(machine_faults PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/lib")

gossamer_interop(acl 2)
gossamer_interop(admin 4)
gossamer_interop(append_only 14)
gossamer_interop(backup 28)
gossamer_interop(bus 42)
gossamer_interop(capture 35 $<TARGET_FILE:decode_capture>)
gossamer_interop(clients 15)
gossamer_interop(commands 20)
gossamer_interop(damage 30)
gossamer_interop(history 30)
gossamer_interop(data 8)
gossamer_interop(defrag 6)
gossamer_interop(disk 5)
gossamer_interop(drop_in 10)
gossamer_interop(compression 25)
gossamer_interop(link_faults 5)
gossamer_interop(dual_channel 8)
gossamer_interop(dump 40)
gossamer_interop(durable_procedures 8)
gossamer_interop(durable_replies 4)
gossamer_interop(failover 50)
gossamer_interop(host_names 4)
gossamer_interop(incident 4 Quick)
gossamer_interop(lease 25)
gossamer_interop(migration 13)
gossamer_interop(operations 30)
gossamer_interop(overload 8)
gossamer_interop(partition 45)
gossamer_interop(ports 3)
gossamer_interop(process 1)
gossamer_interop(promotion 7)
gossamer_interop(replay 4)
gossamer_interop(replacement 15)
gossamer_interop(replication 30)
gossamer_interop(replies 12)
gossamer_interop(restart 35)
gossamer_interop(scripts 2)
gossamer_interop(six 42)
gossamer_interop(slots 50)
gossamer_interop(streams 5)
gossamer_interop(sync 12)
gossamer_interop(threads 6)
gossamer_interop(tls 12)
gossamer_interop(waiting 4)

gossamer_interop_data(durable_failover 190)
gossamer_interop_data(durable_mixed 135)
gossamer_interop_data(durable_operations 85)
gossamer_interop_data(durable_partition 20)
gossamer_interop_data(durable_damage 30)
gossamer_interop_data(durable_recovery 160)
gossamer_interop_data(durable_stalls 50)

gossamer_interop_slow(applications applications)
gossamer_interop_slow(audit audit)
gossamer_interop_slow(audit_commands audit_commands)
gossamer_interop_slow(audit_judge audit_judge)
gossamer_interop_slow(incident_kinds incident Kinds)
gossamer_interop_slow(presets presets)
gossamer_interop_slow(preset_faults preset_faults)
gossamer_interop_slow(app_libraries app_libraries)
gossamer_interop_slow(memory_limit memory_limit)
gossamer_interop_slow(real_times real_times)
gossamer_interop_slow(redis_8 redis_8)
gossamer_interop_slow(sixty sixty)
gossamer_interop_slow(soak soak)

# A sanitizer's runtime makes calls that the units forbid.
if(NOT GOSSAMER_SANITIZE)
  gossamer_interop(deployment 5 Direct)
  gossamer_add_ctest(interop_systemd LABELS interop
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/deployment_test.py"
      $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim> Systemd)
  gossamer_interop_slow(systemd_more deployment MoreSystemd)
endif()

# One case of durable_failover. Its node timeout is short, so nothing runs beside it.
gossamer_add_ctest(interop_sync_failover LABELS interop
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/durable_failover_test.py"
    $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim> Failover.test_three_shards)
set_tests_properties(interop_sync_failover PROPERTIES RUN_SERIAL TRUE)

gossamer_add_ctest(durable_checker COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/durable_checker_test.py" LABELS interop)
set(durable_faults "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/durable_faults_test.py" $<TARGET_FILE:gossamer-server>)
gossamer_add_ctest(interop_durable_faults_async LABELS interop
  COMMAND ${durable_faults} --mode async --expect-loss --kind partition-with-clients --faults 2 --shards 3 --node-timeout 1000)
foreach(row IN ITEMS "sync;5;210" "sync-confirmed;2;28" "sync;1;28")
  list(POP_FRONT row mode shards faults)
  gossamer_add_ctest(interop_durable_faults_${shards}_shards LABELS interop slow TIMEOUT 1800
    COMMAND ${durable_faults} --mode ${mode} --shards ${shards} --faults ${faults})
  set_tests_properties(interop_durable_faults_${shards}_shards PROPERTIES RUN_SERIAL TRUE)
endforeach()
foreach(row IN ITEMS "no_persistence;--no-persistence;3;26" "lost_node;--lose-node;1;30")
  list(POP_FRONT row name option shards faults)
  gossamer_add_ctest(interop_durable_faults_${name} LABELS interop slow TIMEOUT 1800
    COMMAND ${durable_faults} ${option} --shards ${shards} --faults ${faults})
  set_tests_properties(interop_durable_faults_${name} PROPERTIES RUN_SERIAL TRUE)
endforeach()
gossamer_add_ctest(interop_durable_demo LABELS interop slow
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/durable_demo.py" $<TARGET_FILE:gossamer-server> redis-server)
set_tests_properties(interop_durable_demo PROPERTIES RUN_SERIAL TRUE)

set(real_run "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/real_run_test.py" $<TARGET_FILE:gossamer-sim>)
gossamer_add_ctest(real_run COMMAND ${real_run} Untimed DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop)
set_tests_properties(real_run PROPERTIES COST 22)
gossamer_add_ctest(real_run_timed COMMAND ${real_run} Timed DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow)
set_tests_properties(real_run_timed PROPERTIES RUN_SERIAL TRUE)

# No test's command names the library.
add_dependencies(tests_basic machine_faults)
add_dependencies(tests_data machine_faults)
add_dependencies(tests_interop machine_faults)
