# Included at install time, so that a changed #include needs no new configuration.

cmake_policy(VERSION 4.4)

# Installs the headers that tests/released/API.md and its examples name, and those that they include.
function(gossamer_install_headers source destination)
  cmake_path(ABSOLUTE_PATH destination BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}")
  set(pending
    core/bus/codec.h core/cluster/cluster_node.h core/slots/key_slot.h
    sim/measure/run_recorder.h sim/model/world.h sim/scenario/load/loader.h sim/scenario/loader.h)
  set(seen ${pending})
  while(pending)
    list(POP_FRONT pending path)
    cmake_path(GET path PARENT_PATH directory)
    file(INSTALL "${source}/${path}" DESTINATION "${destination}/${directory}")
    file(STRINGS "${source}/${path}" includes REGEX "^#include \"(core|sim)/")
    list(TRANSFORM includes REPLACE "^#include \"([^\"]+)\".*" "\\1")
    list(REMOVE_ITEM includes ${seen})
    list(APPEND seen ${includes})
    list(APPEND pending ${includes})
  endwhile()
  return(PROPAGATE CMAKE_INSTALL_MANIFEST_FILES)
endfunction()
