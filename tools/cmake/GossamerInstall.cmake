# What `cmake --install` puts where, and the package config for find_package(gossamer).
#
# Component runtime: the simulator and what belongs to it. Component server: gossamer-server as a service. Component
# development: libraries and headers.

include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(headers "${CMAKE_INSTALL_INCLUDEDIR}/gossamer")
set(config "${CMAKE_INSTALL_LIBDIR}/cmake/gossamer")
set(data "${CMAKE_INSTALL_DATADIR}/gossamer")

# gossamer_install_manual(<destination> <option of install()>...): the pages, and the site if its target has been built.
function(gossamer_install_manual destination)
  install(SCRIPT "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/install_manual.cmake"
    CODE "gossamer_install_linked_files([[${PROJECT_SOURCE_DIR}]] [[${destination}]])" ${ARGN})
  install(DIRECTORY "${site}" DESTINATION "${destination}" OPTIONAL ${ARGN})
endfunction()

# gossamer_install_shell_files(<data directory> <directory of manual pages> <option of install()>...): those of gossamer-sim.
function(gossamer_install_shell_files share man)
  install(FILES "${PROJECT_BINARY_DIR}/share/man/man1/gossamer-sim.1" DESTINATION "${man}/man1" ${ARGN})
  set(completions "${PROJECT_BINARY_DIR}/share/completions")
  install(FILES "${completions}/gossamer-sim.bash" RENAME gossamer-sim DESTINATION "${share}/bash-completion/completions" ${ARGN})
  install(FILES "${completions}/gossamer-sim.zsh" RENAME _gossamer-sim DESTINATION "${share}/zsh/vendor-completions" ${ARGN})
  install(FILES "${completions}/gossamer-sim.fish" DESTINATION "${share}/fish/vendor_completions.d" ${ARGN})
endfunction()

# gossamer_install_licenses(<destination> <prefix of the names> <option of install()>...): those of the libraries that the programs
# contain, where the system has them at Debian's paths.
function(gossamer_install_licenses destination prefix)
  foreach(package libabsl-dev libasio-dev libcli11-dev liblz4-dev libprotobuf-dev libyaml-cpp-dev libzstd-dev nlohmann-json3-dev)
    file(REAL_PATH "/usr/share/doc/${package}/copyright" copyright)
    install(FILES "${copyright}" RENAME ${prefix}${package} DESTINATION "${destination}" OPTIONAL ${ARGN})
  endforeach()
endfunction()

# ---- runtime ----

install(TARGETS gossamer-sim RUNTIME COMPONENT runtime)
gossamer_install_shell_files("${CMAKE_INSTALL_DATADIR}" "${CMAKE_INSTALL_MANDIR}" COMPONENT runtime)
set(measurements "${PROJECT_SOURCE_DIR}/tests/fidelity/runs.csv" "${PROJECT_SOURCE_DIR}/tests/fidelity/rates.csv")
install(FILES ${measurements} DESTINATION "${data}/fidelity" COMPONENT runtime)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/schema" DESTINATION "${data}" COMPONENT runtime
  FILES_MATCHING PATTERN "*.json")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/wireshark" DESTINATION "${data}" COMPONENT runtime
  FILES_MATCHING PATTERN "*.lua")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/many_machines" DESTINATION "${data}" COMPONENT runtime
  USE_SOURCE_PERMISSIONS)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/github_actions" DESTINATION "${data}" COMPONENT runtime)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/scenarios" DESTINATION "${data}" COMPONENT runtime)
gossamer_install_manual("${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/third_party/uplot/LICENSE" RENAME copyright.uplot
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/third_party/lua/LICENSE" RENAME copyright.lua
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
gossamer_install_licenses("${CMAKE_INSTALL_DATADIR}/doc/gossamer" copyright. COMPONENT runtime)

# ---- server ----

set(server_files "${PROJECT_SOURCE_DIR}/tools/gossamer_server/package")
if(TARGET gossamer-server)
  install(TARGETS gossamer-server gossamer-reconcile RUNTIME COMPONENT server)
  install(PROGRAMS "${backup}" TYPE BIN COMPONENT server)
  install(FILES ${server_man_pages} DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" COMPONENT server)
  install(FILES "${server_files}/gossamer-server.service" DESTINATION lib/systemd/system COMPONENT server)
  install(FILES "${server_files}/server.conf" DESTINATION "${CMAKE_INSTALL_DATADIR}/gossamer-server" COMPONENT server)
  gossamer_install_manual("${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
  install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright
    DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
  install(FILES "${PROJECT_SOURCE_DIR}/third_party/lua/LICENSE" RENAME copyright.lua
    DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
  install(FILES "${PROJECT_SOURCE_DIR}/third_party/jemalloc/LICENSE" RENAME copyright.jemalloc
    DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
  gossamer_install_licenses("${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" copyright. COMPONENT server)
endif()

# ---- development ----

# gossamer::sim and the libraries that it links, among them gossamer::cluster.
set(pending sim)
set(seen sim)
while(pending)
  list(POP_FRONT pending layer)
  install(TARGETS gossamer_${layer} EXPORT gossamer ARCHIVE COMPONENT development INCLUDES DESTINATION "${headers}")
  get_target_property(links gossamer_${layer} INTERFACE_LINK_LIBRARIES)
  string(REGEX MATCHALL "gossamer::[a-z_]+" links "${links}")
  list(TRANSFORM links REPLACE "gossamer::" "")
  list(REMOVE_DUPLICATES links)
  list(REMOVE_ITEM links ${seen})
  list(APPEND seen ${links})
  list(APPEND pending ${links})
endwhile()

install(SCRIPT "${CMAKE_CURRENT_LIST_DIR}/install_headers.cmake"
  CODE "gossamer_install_headers([[${PROJECT_SOURCE_DIR}]] [[${headers}]])" COMPONENT development)

install(EXPORT gossamer NAMESPACE gossamer:: FILE gossamer-targets.cmake
  DESTINATION "${config}" COMPONENT development)
configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/gossamer-config.cmake.in"
  "${PROJECT_BINARY_DIR}/gen/gossamer-config.cmake" INSTALL_DESTINATION "${config}")
# The documented names keep working, so a program may request an earlier version.
write_basic_package_version_file("${PROJECT_BINARY_DIR}/gen/gossamer-config-version.cmake"
  VERSION "${PROJECT_VERSION}" COMPATIBILITY AnyNewerVersion)
install(FILES
  "${PROJECT_BINARY_DIR}/gen/gossamer-config.cmake" "${PROJECT_BINARY_DIR}/gen/gossamer-config-version.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/GossamerAbseil.cmake" "${CMAKE_CURRENT_LIST_DIR}/GossamerLua.cmake"
  "${CMAKE_CURRENT_LIST_DIR}/GossamerCompression.cmake"
  DESTINATION "${config}" COMPONENT development)
install(DIRECTORY "${CMAKE_CURRENT_LIST_DIR}/abseil" DESTINATION "${config}" COMPONENT development)

install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/libgossamer-dev" COMPONENT development)
install(FILES "${PROJECT_SOURCE_DIR}/third_party/uplot/LICENSE" RENAME copyright.uplot
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/libgossamer-dev" COMPONENT development)
