# The Debian packages that CPack makes of the components in GossamerInstall.cmake.

# Builds what the packages hold, and no test or benchmark.
list(TRANSFORM layers PREPEND gossamer_ OUTPUT_VARIABLE libraries)
add_custom_target(installed)
add_dependencies(installed gossamer-sim gossamer-server gossamer-reconcile man_pages site ${libraries} ${generated})

set(CPACK_GENERATOR DEB)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_PACKAGE_NAME gossamer)
set(CPACK_PACKAGE_VERSION "${GOSSAMER_PACKAGE_VERSION}")
set(CPACK_PACKAGE_VENDOR Gossamer)
set(CPACK_PACKAGE_CONTACT "Gossamer <gossamer@example.org>" CACHE STRING "The maintainer of the Debian packages")
set(CPACK_PRE_BUILD_SCRIPTS "${CMAKE_CURRENT_LIST_DIR}/debian_policy.cmake")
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
# For the example of --app.
set(CPACK_DEBIAN_RUNTIME_PACKAGE_SUGGESTS python3-redis)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libgossamer-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_DESCRIPTION "Valkey-compatible cluster core and simulator, libraries and headers
 For find_package(gossamer): the layers of the cluster core and of the simulator as static libraries.")
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS
  "libabsl-dev, liblua5.1-0-dev, liblz4-dev, libssl-dev, nlohmann-json3-dev, libyaml-cpp-dev, libzstd-dev")
set(CPACK_DEBIAN_SERVER_PACKAGE_NAME gossamer-server)
set(CPACK_DEBIAN_SERVER_PACKAGE_SECTION database)
set(CPACK_DEBIAN_SERVER_DESCRIPTION "Valkey-compatible in-memory data store, standalone or clustered
 It supports replication, failover and persistence, and can join clusters of Valkey and Redis nodes. Edit
 /etc/gossamer/server.conf, then run systemctl enable --now gossamer-server.")
set(CPACK_DEBIAN_SERVER_PACKAGE_DEPENDS adduser)
# For gossamer-backup. The container image goes without Python.
set(CPACK_DEBIAN_SERVER_PACKAGE_RECOMMENDS "python3, python3-redis, redis-tools")
set(CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_EXTRA
  "${server_files}/postinst" "${server_files}/prerm" "${server_files}/postrm")
if(CMAKE_CROSSCOMPILING)
  # dpkg-shlibdeps knows installed libraries only. The target's are of the same Debian release, and so have the same names.
  execute_process(COMMAND dpkg-query -W -f "\${Depends}, " libc6-dev libssl-dev OUTPUT_VARIABLE depends)
  string(REGEX MATCHALL "libssl[0-9][0-9a-z]*|libc6 \\(= [0-9.]+" libraries "${depends}")
  list(TRANSFORM libraries REPLACE "= (.*)" ">= \\1)")
  list(JOIN libraries ", " libraries)
  set(CPACK_DEBIAN_RUNTIME_PACKAGE_DEPENDS "${libraries}")
  string(APPEND CPACK_DEBIAN_SERVER_PACKAGE_DEPENDS ", ${libraries}")
else()
  set(CPACK_DEBIAN_RUNTIME_PACKAGE_SHLIBDEPS ON)
  set(CPACK_DEBIAN_SERVER_PACKAGE_SHLIBDEPS ON)
endif()
include(CPack)
