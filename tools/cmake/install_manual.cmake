# Included at install time, so that a new page or link needs no new configuration.

cmake_policy(VERSION 4.4)

# Installs README.md and everything that its links lead to, directly or through other pages. lint_pages ensures that this is the whole
# manual. Files keep their paths in the repository, so relative links work unchanged.
function(gossamer_install_linked_files source destination)
  if(NOT IS_ABSOLUTE "${destination}")
    set(destination "${CMAKE_INSTALL_PREFIX}/${destination}")
  endif()
  set(pending README.md)
  set(seen README.md)
  while(pending)
    list(POP_FRONT pending path)
    cmake_path(GET path PARENT_PATH directory)
    file(INSTALL "${source}/${path}" DESTINATION "${destination}/${directory}" USE_SOURCE_PERMISSIONS PATTERN __pycache__ EXCLUDE)
    if(NOT path MATCHES "\\.md$")
      continue()
    endif()
    file(READ "${source}/${path}" text)
    # An unbalanced bracket would join the elements of a CMake list.
    string(REPLACE "](" "<link>" text "${text}")
    string(REGEX MATCHALL "<link>[A-Za-z0-9_./-]+[#)]" links "${text}")
    foreach(link IN LISTS links)
      string(REGEX REPLACE "^<link>|/?[#)]$" "" link "${link}")
      cmake_path(APPEND directory "${link}" OUTPUT_VARIABLE target)
      cmake_path(NORMAL_PATH target)
      # Code examples can look like links.
      if(EXISTS "${source}/${target}" AND NOT target IN_LIST seen)
        list(APPEND seen "${target}")
        list(APPEND pending "${target}")
      endif()
    endforeach()
  endwhile()
  return(PROPAGATE CMAKE_INSTALL_MANIFEST_FILES)
endfunction()
