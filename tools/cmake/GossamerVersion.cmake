# GOSSAMER_VERSION (for project()) and GOSSAMER_PACKAGE_VERSION (as Debian orders versions). With the version 1.2.3 below, the packages
# have, by the sections of CHANGELOG.md:
#   "1.2.3" is the first       1.2.3: this is the release
#   "1.2.3" follows another    1.2.3+git<commits>.<hash>, which sorts after the release
#   there is no "1.2.3" yet    1.2.3~git<commits>.<hash>, which sorts before it
# Without a repository, "dev" replaces "git<commits>.<hash>". A tag v1.2.3, or one of a later version, takes precedence: its commit has
# that version, and the fifth commit after it has +git5.<hash>.

set(GOSSAMER_VERSION 0.6.0)
set(GOSSAMER_PACKAGE_VERSION "${GOSSAMER_VERSION}")

find_program(GOSSAMER_GIT_PROGRAM git)
# gossamer_git(<variable> <argument>...): what git prints; empty if it fails, or if this is no repository of its own.
function(gossamer_git variable)
  set(${variable} "" PARENT_SCOPE)
  if(NOT GOSSAMER_GIT_PROGRAM OR NOT EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/.git")
    return()
  endif()
  execute_process(
    COMMAND "${GOSSAMER_GIT_PROGRAM}" -c "safe.directory=${CMAKE_CURRENT_SOURCE_DIR}" ${ARGN}
    WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}" OUTPUT_VARIABLE printed RESULT_VARIABLE failed
    OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(NOT failed)
    set(${variable} "${printed}" PARENT_SCOPE)
  endif()
endfunction()

gossamer_git(described describe --tags --long --abbrev=10 --match "v[0-9]*.[0-9]*.[0-9]*")
if(described MATCHES "^v([0-9]+\\.[0-9]+\\.[0-9]+)-([0-9]+)-g([0-9a-f]+)$" AND CMAKE_MATCH_1 VERSION_GREATER_EQUAL GOSSAMER_VERSION)
  set(GOSSAMER_VERSION "${CMAKE_MATCH_1}")
  set(GOSSAMER_PACKAGE_VERSION "${CMAKE_MATCH_1}")
  if(CMAKE_MATCH_2 GREATER 0)
    string(APPEND GOSSAMER_PACKAGE_VERSION "+git${CMAKE_MATCH_2}.${CMAKE_MATCH_3}")
  endif()
else()
  gossamer_git(commits rev-list --count HEAD)
  gossamer_git(hash rev-parse --short=10 HEAD)
  set(snapshot dev)
  if(commits AND hash)
    set(snapshot "git${commits}.${hash}")
  endif()
  file(STRINGS "${CMAKE_CURRENT_SOURCE_DIR}/CHANGELOG.md" sections REGEX "^## " ENCODING UTF-8)
  list(TRANSFORM sections REPLACE "^## ([^ ]+).*" "\\1")
  list(FIND sections "${GOSSAMER_VERSION}" position)
  if(position EQUAL -1)
    string(APPEND GOSSAMER_PACKAGE_VERSION "~${snapshot}")
  elseif(position GREATER 0)
    string(APPEND GOSSAMER_PACKAGE_VERSION "+${snapshot}")
  endif()
endif()
