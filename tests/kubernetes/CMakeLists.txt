# The Helm chart of tools/kubernetes.
if(NOT TARGET gossamer-server OR GOSSAMER_COVERAGE OR GOSSAMER_FUZZ)
  return()
endif()

gossamer_add_ctest(kubernetes_chart
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/chart_test.py"
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools)

# The chart's scripts, agents and jobs with real servers.
set(programs $<TARGET_FILE:gossamer-server> $<TARGET_FILE:gossamer-reconcile>)
set(scripts "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/scripts_test.py" ${programs})
gossamer_add_ctest(kubernetes_scripts COMMAND ${scripts} Scripts DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop TIMEOUT 1200)
gossamer_add_ctest(kubernetes_restarts COMMAND ${scripts} Restarts Spread Zones DIRECTORY "${PROJECT_SOURCE_DIR}"
  LABELS interop TIMEOUT 1200)
set_tests_properties(kubernetes_scripts kubernetes_restarts PROPERTIES COST 58)
gossamer_add_ctest(kubernetes_moves COMMAND ${scripts} Moves DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1200)
gossamer_add_ctest(kubernetes_sync COMMAND ${scripts} Sync DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1200)
set(healing "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/healing_test.py" ${programs})
gossamer_add_ctest(kubernetes_healing COMMAND ${healing} Healing DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop TIMEOUT 1200)
# The test of lost volumes runs in every CI run, so it has only the losses that all clusters can have.
gossamer_add_ctest(kubernetes_losses COMMAND ${healing} Losses DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1800)
gossamer_add_ctest(kubernetes_special_losses COMMAND ${healing} SyncLosses Scaling Valkey Evictions DIRECTORY "${PROJECT_SOURCE_DIR}"
  LABELS interop slow TIMEOUT 1800)
gossamer_add_ctest(kubernetes_changes COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/changes_test.py" ${programs}
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS interop slow TIMEOUT 1800)

# The whole chart and the image on a real kubelet. Its programs are fetched where the machine can; skipped where it cannot.
gossamer_add_ctest(kubernetes_kubelet
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/kubelet_test.py" "${PROJECT_BINARY_DIR}"
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools slow TIMEOUT 7200)

# Upgrades, rollbacks and policies with the same programs, but without servers.
gossamer_add_ctest(kubernetes_releases
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/releases_test.py" "${PROJECT_BINARY_DIR}"
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools slow TIMEOUT 1800)

# The alert rules and the dashboard as Helm renders them, evaluated by promtool.
gossamer_add_ctest(kubernetes_alerts
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/alerts_test.py" "${PROJECT_BINARY_DIR}"
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools slow)
# Both fetch the programs into one directory.
set_tests_properties(kubernetes_releases kubernetes_alerts PROPERTIES RESOURCE_LOCK kubernetes_programs)

# The image and the simulator for arm64; skipped unless `tools/dev build arm64` has made them.
gossamer_add_ctest(arm64
  COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/arm64_test.py" "${PROJECT_SOURCE_DIR}/build/arm64"
    $<TARGET_FILE:gossamer-server>
  DIRECTORY "${PROJECT_SOURCE_DIR}" LABELS tools slow TIMEOUT 3600)
