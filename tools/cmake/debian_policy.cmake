# CPack runs this on the staged files. Debian's policy requires a changelog in each package, and compressed manual pages.

execute_process(COMMAND date --rfc-email OUTPUT_VARIABLE date COMMAND_ERROR_IS_FATAL ANY)
file(GLOB uncompressed "${CPACK_TEMPORARY_DIRECTORY}/*/usr/share/man/man1/*.1")
file(GLOB directories LIST_DIRECTORIES ON "${CPACK_TEMPORARY_DIRECTORY}/*/usr/share/doc/*")
foreach(directory IN LISTS directories)
  cmake_path(GET directory FILENAME package)
  file(WRITE "${directory}/changelog"
    "${package} (${CPACK_PACKAGE_VERSION}) unstable; urgency=medium\n\n"
    "  * See CHANGELOG.md in the package gossamer.\n\n"
    " -- ${CPACK_PACKAGE_CONTACT}  ${date}")
  file(CHMOD "${directory}/changelog" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
  list(APPEND uncompressed "${directory}/changelog")
endforeach()
if(uncompressed)
  execute_process(COMMAND gzip -9 --no-name ${uncompressed} COMMAND_ERROR_IS_FATAL ANY)
endif()
