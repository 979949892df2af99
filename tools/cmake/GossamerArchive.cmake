# Target archive: gossamer-<version>-linux-<processor>.tar.gz, whose programs need only the C library and OpenSSL 3. Scenarios and
# pages have the same paths as in the repository, so that the manual's links and commands work.

set(into_archive COMPONENT archive EXCLUDE_FROM_ALL)

foreach(program gossamer-sim gossamer-server)
  add_executable(${program}-portable EXCLUDE_FROM_ALL $<TARGET_OBJECTS:${program}>)
  get_target_property(libraries ${program} LINK_LIBRARIES)
  target_link_libraries(${program}-portable PRIVATE ${libraries})
  target_link_options(${program}-portable PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed,--strip-all)
  set_target_properties(${program}-portable PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/portable"
    LINKER_LANGUAGE CXX
    CXX_LINKER_LAUNCHER "${CMAKE_CURRENT_LIST_DIR}/link_statically.sh")
  # With OUTPUT_NAME instead of RENAME, Ninja would build this file when asked for the program's own target.
  install(PROGRAMS $<TARGET_FILE:${program}-portable> RENAME ${program} DESTINATION bin ${into_archive})
endforeach()
install(PROGRAMS tools/gossamer_server/backup.py RENAME gossamer-backup DESTINATION bin ${into_archive})

gossamer_install_manual(. ${into_archive})
install(DIRECTORY scenarios DESTINATION . ${into_archive})
install(DIRECTORY tools/schema tools/wireshark tools/many_machines tools/github_actions tools/kubernetes DESTINATION tools
  USE_SOURCE_PERMISSIONS ${into_archive})
install(DIRECTORY third_party tools DESTINATION . ${into_archive}
  FILES_MATCHING REGEX "/LICENSE$|/package/(server\\.conf|.*\\.service)$" PATTERN node_modules EXCLUDE)

# The licenses of the other libraries that the programs contain, where the system has them at Debian's paths.
foreach(package libabsl-dev libasio-dev libcli11-dev libprotobuf-dev libyaml-cpp-dev nlohmann-json3-dev)
  file(REAL_PATH "/usr/share/doc/${package}/copyright" copyright)
  install(FILES "${copyright}" RENAME ${package} DESTINATION third_party/licenses OPTIONAL ${into_archive})
endforeach()
install(FILES /usr/share/common-licenses/Apache-2.0 DESTINATION third_party/licenses OPTIONAL ${into_archive})

set(name "gossamer-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR}")
add_custom_target(archive
  COMMAND "${CMAKE_COMMAND}" -E rm -rf "portable/${name}"
  COMMAND "${CMAKE_COMMAND}" --install . --component archive --prefix "portable/${name}" > portable/install.log
  COMMAND find "portable/${name}" -type d -empty -delete
  COMMAND tar --create --gzip --owner=0 --group=0 --sort=name --file "${name}.tar.gz" --directory portable "${name}"
  COMMENT "Writing ${PROJECT_BINARY_DIR}/${name}.tar.gz" VERBATIM)
add_dependencies(archive gossamer-sim-portable gossamer-server-portable)
