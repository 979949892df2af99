# Target archive: gossamer-<version>-linux-<processor>.tar.gz, whose programs need only the C library and OpenSSL 3. Scenarios and
# pages have the same paths as in the repository, so that the manual's links and commands work.

set(into_archive COMPONENT archive EXCLUDE_FROM_ALL)

install(TARGETS gossamer-sim gossamer-server gossamer-reconcile RUNTIME DESTINATION bin ${into_archive})
install(PROGRAMS "${backup}" DESTINATION bin ${into_archive})

# man looks in share/man beside each bin directory of the PATH.
gossamer_install_shell_files(share share/man ${into_archive})
install(FILES ${server_man_pages} DESTINATION share/man/man1 ${into_archive})

gossamer_install_manual(. ${into_archive})
install(DIRECTORY scenarios DESTINATION . ${into_archive})
install(FILES ${measurements} DESTINATION tests/fidelity ${into_archive})
install(DIRECTORY tools/schema tools/wireshark tools/many_machines tools/github_actions tools/kubernetes DESTINATION tools
  USE_SOURCE_PERMISSIONS ${into_archive})
install(DIRECTORY third_party tools DESTINATION . ${into_archive}
  FILES_MATCHING REGEX "/LICENSE$|/package/(server\\.conf|.*\\.service)$" PATTERN node_modules EXCLUDE)

gossamer_install_licenses(third_party/licenses "" ${into_archive})
install(FILES /usr/share/common-licenses/Apache-2.0 DESTINATION third_party/licenses OPTIONAL ${into_archive})

set(name "gossamer-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR}")
add_custom_target(archive
  COMMAND "${CMAKE_COMMAND}" -E rm -rf "portable/${name}"
  COMMAND "${CMAKE_COMMAND}" -E make_directory portable
  COMMAND "${CMAKE_COMMAND}" --install . --strip --component archive --prefix "portable/${name}" > portable/install.log
  COMMAND find "portable/${name}" -type d -empty -delete
  COMMAND tar --create --gzip --owner=0 --group=0 --sort=name --file "${name}.tar.gz" --directory portable "${name}"
  COMMENT "Writing ${PROJECT_BINARY_DIR}/${name}.tar.gz" VERBATIM)
add_dependencies(archive gossamer-sim gossamer-server gossamer-reconcile man_pages site)
