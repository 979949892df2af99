# What `cmake --install` puts where, the package config for find_package(gossamer), and the Debian packages of CPack.
#
# Component runtime: the simulator and what belongs to it. Component server: gossamer-server as a service. Component
# development: libraries and headers.

include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(headers "${CMAKE_INSTALL_INCLUDEDIR}/gossamer")
set(config "${CMAKE_INSTALL_LIBDIR}/cmake/gossamer")
set(data "${CMAKE_INSTALL_DATADIR}/gossamer")

# ---- runtime ----

install(TARGETS gossamer-sim RUNTIME COMPONENT runtime)
install(FILES "${PROJECT_BINARY_DIR}/share/man/man1/gossamer-sim.1"
  DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" COMPONENT runtime)
set(completions "${PROJECT_BINARY_DIR}/share/completions")
install(FILES "${completions}/gossamer-sim.bash" RENAME gossamer-sim
  DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" COMPONENT runtime)
install(FILES "${completions}/gossamer-sim.zsh" RENAME _gossamer-sim
  DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions" COMPONENT runtime)
install(FILES "${completions}/gossamer-sim.fish"
  DESTINATION "${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d" COMPONENT runtime)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/schema" DESTINATION "${data}" COMPONENT runtime
  FILES_MATCHING PATTERN "*.json")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/wireshark" DESTINATION "${data}" COMPONENT runtime
  FILES_MATCHING PATTERN "*.lua")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/tools/many_machines" DESTINATION "${data}" COMPONENT runtime
  USE_SOURCE_PERMISSIONS)
install(DIRECTORY "${PROJECT_SOURCE_DIR}/scenarios" DESTINATION "${data}" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/README.md" "${PROJECT_SOURCE_DIR}/CHANGELOG.md"
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/third_party/uplot/LICENSE" RENAME copyright.uplot
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)
install(FILES "${PROJECT_SOURCE_DIR}/third_party/lua/LICENSE" RENAME copyright.lua
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer" COMPONENT runtime)

# ---- server ----

set(server_files "${PROJECT_SOURCE_DIR}/tools/gossamer_server/package")
if(TARGET gossamer-server)
  install(TARGETS gossamer-server RUNTIME COMPONENT server)
  install(PROGRAMS "${PROJECT_SOURCE_DIR}/tools/gossamer_server/backup.py" RENAME gossamer-backup TYPE BIN COMPONENT server)
  install(FILES "${server_files}/gossamer-server.service" DESTINATION lib/systemd/system COMPONENT server)
  install(FILES "${server_files}/server.conf" DESTINATION "${CMAKE_INSTALL_DATADIR}/gossamer-server" COMPONENT server)
  install(FILES "${PROJECT_SOURCE_DIR}/tools/gossamer_server/README.md" "${PROJECT_SOURCE_DIR}/tools/gossamer_server/ACCESS.md"
    "${PROJECT_SOURCE_DIR}/tools/gossamer_server/BACKUP.md" "${PROJECT_SOURCE_DIR}/tools/gossamer_server/INCIDENTS.md"
    DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
  install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright
    DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
  install(FILES "${PROJECT_SOURCE_DIR}/third_party/lua/LICENSE" RENAME copyright.lua
    DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/gossamer-server" COMPONENT server)
endif()

# ---- development ----

get_property(layers GLOBAL PROPERTY GOSSAMER_LAYERS)
get_property(generated GLOBAL PROPERTY GOSSAMER_GENERATED)
foreach(layer IN LISTS layers)
  install(TARGETS gossamer_${layer} EXPORT gossamer
    ARCHIVE COMPONENT development
    FILE_SET HEADERS DESTINATION "${headers}" COMPONENT development)
endforeach()
foreach(target IN LISTS generated)
  string(REGEX REPLACE "^gossamer_" "" name "${target}")
  set_target_properties(${target} PROPERTIES EXPORT_NAME "${name}")
  install(TARGETS ${target} EXPORT gossamer ARCHIVE COMPONENT development)
endforeach()

# Headers at the paths that they had in earlier releases.
set(moved_list "${CMAKE_CURRENT_LIST_DIR}/moved_headers.txt")
set(moved "${PROJECT_BINARY_DIR}/gen/moved_headers")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${moved_list}")
file(REMOVE_RECURSE "${moved}")
file(STRINGS "${moved_list}" lines REGEX "^[^#]")
foreach(line IN LISTS lines)
  separate_arguments(paths UNIX_COMMAND "${line}")
  list(POP_FRONT paths old)
  if(EXISTS "${PROJECT_SOURCE_DIR}/${old}")
    message(FATAL_ERROR "${moved_list}: ${old} is still in the tree")
  endif()
  set(text "// Moved; kept for programs that include it here.\n#pragma once\n\n")
  foreach(path IN LISTS paths)
    if(NOT EXISTS "${PROJECT_SOURCE_DIR}/${path}")
      message(FATAL_ERROR "${moved_list}: ${path}, which holds what was in ${old}, is not in the tree")
    endif()
    string(APPEND text "#include \"${path}\"\n")
  endforeach()
  file(WRITE "${moved}/${old}" "${text}")
endforeach()
install(DIRECTORY "${moved}/" DESTINATION "${headers}" COMPONENT development)

set_target_properties(gossamer_sim PROPERTIES EXPORT_NAME sim)
install(TARGETS gossamer_sim EXPORT gossamer)
install(EXPORT gossamer NAMESPACE gossamer:: FILE gossamer-targets.cmake
  DESTINATION "${config}" COMPONENT development)
configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/gossamer-config.cmake.in"
  "${PROJECT_BINARY_DIR}/gen/gossamer-config.cmake" INSTALL_DESTINATION "${config}")
# Before 1.0 every minor version may break its users.
write_basic_package_version_file("${PROJECT_BINARY_DIR}/gen/gossamer-config-version.cmake"
  VERSION "${PROJECT_VERSION}" COMPATIBILITY SameMinorVersion)
install(FILES
  "${PROJECT_BINARY_DIR}/gen/gossamer-config.cmake" "${CMAKE_CURRENT_LIST_DIR}/GossamerLua.cmake" "${PROJECT_BINARY_DIR}/gen/gossamer-config-version.cmake"
  DESTINATION "${config}" COMPONENT development)

install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/libgossamer-dev" COMPONENT development)
install(FILES "${PROJECT_SOURCE_DIR}/third_party/uplot/LICENSE" RENAME copyright.uplot
  DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/libgossamer-dev" COMPONENT development)

# ---- packages ----

set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_PACKAGE_NAME gossamer)
set(CPACK_PACKAGE_VERSION "${GOSSAMER_PACKAGE_VERSION}")
set(CPACK_PACKAGE_VENDOR Gossamer)
set(CPACK_PACKAGE_CONTACT "Gossamer <gossamer@localhost>")
set(CPACK_COMPONENTS_ALL runtime development)
if(TARGET gossamer-server)
  list(APPEND CPACK_COMPONENTS_ALL server)
endif()
set(CPACK_COMPONENTS_GROUPING IGNORE)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION utils)
set(CPACK_DEBIAN_RUNTIME_PACKAGE_NAME gossamer)
set(CPACK_DEBIAN_RUNTIME_DESCRIPTION "what an outage costs a Valkey or Redis cluster, by reproducible simulation
 gossamer-sim runs the cluster bus and failover code of a Valkey-compatible core on a virtual clock and a simulated
 network, and reports how long detection and failover took.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libgossamer-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION "Valkey-compatible cluster core and simulator, libraries and headers
 For find_package(gossamer): the layers of the cluster core and of the simulator as static libraries.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS
  "libabsl-dev, liblua5.1-0-dev, libprotobuf-dev, nlohmann-json3-dev, libyaml-cpp-dev")
set(CPACK_DEBIAN_SERVER_PACKAGE_NAME gossamer-server)
set(CPACK_DEBIAN_SERVER_PACKAGE_SECTION database)
set(CPACK_DEBIAN_SERVER_DESCRIPTION "strings in memory for Valkey and Redis clients, alone or in a cluster
 A member of clusters of its own kind, or beside Valkey and Redis nodes, with replicas, failover and dumps. Enable it by
 systemctl enable --now gossamer-server once /etc/gossamer/server.conf says what you want.")
set(CPACK_DEBIAN_SERVER_PACKAGE_DEPENDS adduser)
# For gossamer-backup. The container image goes without Python.
set(CPACK_DEBIAN_SERVER_PACKAGE_RECOMMENDS "python3-redis, redis-tools")
set(CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_EXTRA
  "${server_files}/postinst" "${server_files}/prerm" "${server_files}/postrm")
if(CMAKE_CROSSCOMPILING)
  # dpkg-shlibdeps knows installed libraries only. These are Debian 12's.
  set(libraries "libabsl20220623, libc6 (>= 2.36), libgcc-s1, libprotobuf32, libstdc++6 (>= 12)")
  set(CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS "${libraries}, libyaml-cpp0.7")
  string(APPEND CPACK_DEBIAN_SERVER_PACKAGE_DEPENDS ", ${libraries}, libssl3")
else()
  set(CPACK_DEBIAN_RUNTIME_PACKAGE_SHLIBDEPS ON)
  set(CPACK_DEBIAN_SERVER_PACKAGE_SHLIBDEPS ON)
endif()
include(CPack)
