# The generated documentation that is installed, in share/ of the build directory. gossamer-sim writes its own manual page.

find_program(Python3_EXECUTABLE python3 HINTS /usr/bin REQUIRED)

# Target site: the manual as a site. It needs MkDocs, so only the targets installed and archive depend on it.
set(site "${PROJECT_BINARY_DIR}/share/site")
add_custom_command(OUTPUT "${site}/index.html"
  COMMAND "${Python3_EXECUTABLE}" "${PROJECT_SOURCE_DIR}/tools/site/build_site.py" "${site}" --depfile "${site}.d"
  DEPFILE "${site}.d" COMMENT "Building the manual as a site" VERBATIM)
add_custom_target(site DEPENDS "${site}/index.html")

# Target man_pages.
add_custom_target(man_pages ALL)
set(server_man_pages "")

# gossamer_man_page(<name> <summary> PROGRAM <word that starts it>... DEPENDS <target or file> [COMMANDS <command>...])
function(gossamer_man_page name summary)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "DEPENDS" "PROGRAM;COMMANDS")
  set(page "${PROJECT_BINARY_DIR}/share/man/man1/${name}.1")
  set(script "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/man_page.py")
  list(TRANSFORM arg_COMMANDS PREPEND --command=)
  add_custom_command(OUTPUT "${page}"
    COMMAND "${Python3_EXECUTABLE}" "${script}" --out "${page}" --version "${PROJECT_VERSION}" --summary "${summary}"
      ${arg_COMMANDS} -- ${arg_PROGRAM}
    DEPENDS "${script}" "${arg_DEPENDS}" VERBATIM)
  target_sources(man_pages PRIVATE "${page}")
  list(APPEND server_man_pages "${page}")
  return(PROPAGATE server_man_pages)
endfunction()

if(TARGET gossamer-server)
  # The script is copied to give it its version.
  set(backup "${PROJECT_BINARY_DIR}/bin/gossamer-backup")
  configure_file("${PROJECT_SOURCE_DIR}/tools/gossamer_server/backup.py" "${backup}" @ONLY)

  gossamer_man_page(gossamer-server "Valkey-compatible server, standalone or clustered"
    PROGRAM ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:gossamer-server> DEPENDS gossamer-server)
  gossamer_man_page(gossamer-reconcile "manage a cluster of the Gossamer Helm chart"
    PROGRAM ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:gossamer-reconcile> DEPENDS gossamer-reconcile)
  gossamer_man_page(gossamer-backup "back up and restore a whole cluster"
    PROGRAM "${Python3_EXECUTABLE}" "${backup}" DEPENDS "${backup}" COMMANDS snapshot restore drill)
endif()
