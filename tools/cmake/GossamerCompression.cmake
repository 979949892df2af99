# Targets Compression::lz4 and Compression::zstd: the static libraries. Also installed, for the users of our libraries.

function(gossamer_find_compression name header)
  if(TARGET Compression::${name})
    return()
  endif()
  find_library(GOSSAMER_${name}_LIBRARY lib${name}.a)
  find_path(GOSSAMER_${name}_HEADERS ${header})
  mark_as_advanced(GOSSAMER_${name}_LIBRARY GOSSAMER_${name}_HEADERS)
  if(GOSSAMER_${name}_LIBRARY AND GOSSAMER_${name}_HEADERS)
    add_library(Compression::${name} STATIC IMPORTED)
    set_target_properties(Compression::${name} PROPERTIES
      IMPORTED_LOCATION "${GOSSAMER_${name}_LIBRARY}"
      INTERFACE_INCLUDE_DIRECTORIES "${GOSSAMER_${name}_HEADERS}")
  endif()
endfunction()

gossamer_find_compression(lz4 lz4frame.h)
gossamer_find_compression(zstd zstd.h)
