# Lets Debian's Abseil compile with the library of GCC 16. The build and the installed package both include this file.
# Every target of Abseil depends on absl::config, and gets the directory from it.
if(TARGET absl::config)
  set_property(TARGET absl::config APPEND PROPERTY INTERFACE_INCLUDE_DIRECTORIES "${CMAKE_CURRENT_LIST_DIR}/abseil")
endif()
