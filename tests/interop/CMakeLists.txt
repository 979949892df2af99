# gossamer-server among real servers. Needs the Debian packages redis-server, redis-tools, python3-redis, tshark, iproute2, and
# npm, and fails without them. What needs root says that it is skipped.
if(NOT TARGET gossamer-server OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

# gossamer_interop(<subject> <timeout>): <subject>_test.py as one ctest entry, COST the seconds that it takes at rest, so
# that the long ones begin first and the others run beside them.
function(gossamer_interop subject cost)
  gossamer_add_ctest(interop_${subject}
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/${subject}_test.py"
      $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim> ${ARGN}
    DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop TIMEOUT 600)
  set_tests_properties(interop_${subject} PROPERTIES COST ${cost})
endfunction()

gossamer_interop(soak 310)
gossamer_interop(acl 5)
gossamer_interop(append_only 25)
gossamer_interop(backup 15)
gossamer_interop(bus 27)
gossamer_interop(slots 35)
gossamer_interop(partition 75)
gossamer_interop(sixty 70)
gossamer_interop(six 45)
gossamer_interop(clients 15)
gossamer_interop(commands 30)
gossamer_interop(data 10)
gossamer_interop(failover 90)
gossamer_interop(lease 20)
gossamer_interop(migration 25)
gossamer_interop(ports 5)
gossamer_interop(operations 33)
gossamer_interop(replication 35)
gossamer_interop(replay 10)
gossamer_interop(scripts 15)
gossamer_interop(streams 8)
gossamer_interop(threads 10)
gossamer_interop(tls 10)
gossamer_interop(waiting 10)

gossamer_add_ctest(interop_applications
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/applications_test.py"
    $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1800)

gossamer_interop(incident 10 Quick)
gossamer_add_ctest(interop_incident_kinds
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/incident_test.py"
    $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-sim> Kinds
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1200)

gossamer_program(decode_capture SOURCES decode_capture.cc DEPS gossamer::bus)
gossamer_interop(capture 40 $<TARGET_FILE:decode_capture>)

gossamer_add_ctest(real_run
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/real_run_test.py" $<TARGET_FILE:gossamer-sim>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop TIMEOUT 300)
set_tests_properties(real_run PROPERTIES COST 60)
