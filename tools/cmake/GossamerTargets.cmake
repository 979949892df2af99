# The functions that add libraries and programs.

include_guard(GLOBAL)

# gossamer_subdirectories(<dir>...): adds those that have a CMakeLists.txt, and configures again when one gets it.
function(gossamer_subdirectories)
  foreach(dir IN LISTS ARGN)
    set(path "${CMAKE_CURRENT_SOURCE_DIR}/${dir}")
    if(EXISTS "${path}/CMakeLists.txt")
      add_subdirectory("${dir}")
    else()
      while(NOT IS_DIRECTORY "${path}")
        get_filename_component(path "${path}" DIRECTORY)
      endwhile()
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${path}")
    endif()
  endforeach()
endfunction()

function(gossamer_check_arguments function name)
  if(ARGN)
    message(FATAL_ERROR "${function}(${name}): unknown arguments: ${ARGN}")
  endif()
endfunction()

# gossamer_layer(<name> [SOURCES ...] [HEADERS ...] [DEPS ...] [PRIVATE_DEPS ...])
# Static library gossamer_<name>, alias gossamer::<name>. Includes are written from the root of the repository. DEPS are
# what the headers need, PRIVATE_DEPS what only the sources need. Without SOURCES it is header-only. lint_headers compiles
# each of HEADERS alone.
function(gossamer_layer name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;HEADERS;DEPS;PRIVATE_DEPS")
  gossamer_check_arguments(gossamer_layer "${name}" ${arg_UNPARSED_ARGUMENTS})
  set(target gossamer_${name})
  if(arg_SOURCES)
    add_library(${target} STATIC ${arg_SOURCES})
    set(scope PUBLIC)
    target_link_libraries(${target} PUBLIC ${arg_DEPS}
      PRIVATE ${arg_PRIVATE_DEPS} $<BUILD_INTERFACE:gossamer_flags>)
    target_compile_options(${target} PRIVATE -Wmissing-declarations)
    gossamer_reuse_pch(${target})
  else()
    add_library(${target} INTERFACE)
    set(scope INTERFACE)
    target_link_libraries(${target} INTERFACE ${arg_DEPS})
  endif()
  add_library(gossamer::${name} ALIAS ${target})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})
  target_compile_features(${target} ${scope} cxx_std_23)
  target_include_directories(${target} ${scope} "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>")
  if(arg_HEADERS AND GOSSAMER_TESTS)
    # A separate target, because CMake insists on installing the header sets of an exported one.
    add_library(${target}_headers INTERFACE)
    target_link_libraries(${target}_headers INTERFACE ${target})
    target_sources(${target}_headers INTERFACE FILE_SET HEADERS BASE_DIRS "${PROJECT_SOURCE_DIR}" FILES ${arg_HEADERS})
  endif()
  set_property(GLOBAL APPEND PROPERTY GOSSAMER_LAYERS ${name})
endfunction()

# gossamer_cold(<target> [ONCE]): code that runs once per run, not per event or request. Where the build optimizes fully it gets -O1,
# which compiles in about 70 % of the time. Code that runs ONCE per command gets -Og, which takes 55 %. Under sanitizers both get -O0.
function(gossamer_cold target)
  set(level -O1)
  set(pch gossamer_cold_pch)
  if("ONCE" IN_LIST ARGN)
    set(level -Og)
    set(pch gossamer_once_pch)
  endif()
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  if(CMAKE_CXX_FLAGS_${type} MATCHES "-O[23]")
    target_compile_options(${target} PRIVATE ${level})
  elseif(GOSSAMER_SANITIZE AND NOT GOSSAMER_FUZZ)
    target_compile_options(${target} PRIVATE -O0)
  endif()
  # clang++ and g++ reject a header that was precompiled at another level.
  if(GOSSAMER_PCH AND NOT target STREQUAL pch)
    set_target_properties(${target} PROPERTIES PRECOMPILE_HEADERS_REUSE_FROM ${pch})
  endif()
endfunction()

# gossamer_proto(<name> PROTOS ...): messages compiled to C++, included by their path in the repository ("sim/report/x.pb.h").
function(gossamer_proto name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "PROTOS")
  gossamer_check_arguments(gossamer_proto "${name}" ${arg_UNPARSED_ARGUMENTS})
  set(out "${PROJECT_BINARY_DIR}/gen")
  set(generated "")
  file(MAKE_DIRECTORY "${out}")
  foreach(proto IN LISTS arg_PROTOS)
    get_filename_component(absolute "${proto}" ABSOLUTE)
    file(RELATIVE_PATH relative "${PROJECT_SOURCE_DIR}" "${absolute}")
    string(REGEX REPLACE "\\.proto$" ".pb" stem "${relative}")
    add_custom_command(
      OUTPUT "${out}/${stem}.cc" "${out}/${stem}.h"
      COMMAND protobuf::protoc "--cpp_out=${out}" "--proto_path=${PROJECT_SOURCE_DIR}" "${absolute}"
      DEPENDS "${absolute}" protobuf::protoc
      COMMENT "protoc ${relative}"
      VERBATIM)
    list(APPEND generated "${out}/${stem}.cc" "${out}/${stem}.h")
  endforeach()
  add_library(gossamer_${name} STATIC ${generated})
  add_library(gossamer::${name} ALIAS gossamer_${name})
  # Generated code follows its generator's taste: none of our warnings, all of our code generation flags.
  target_link_libraries(gossamer_${name} PUBLIC protobuf::libprotobuf PRIVATE $<BUILD_INTERFACE:gossamer_flags>)
  target_compile_options(gossamer_${name} PRIVATE -w)
  gossamer_cold(gossamer_${name})
  target_include_directories(gossamer_${name} SYSTEM PUBLIC "$<BUILD_INTERFACE:${out}>")
  set_property(GLOBAL APPEND PROPERTY GOSSAMER_GENERATED gossamer_${name})
endfunction()

# gossamer_embed(<variable> <header> <constant>=<file>...): a generated source, named in <variable>, that defines the
# constants of <header> (a path in the repository) from texts; embed_text.cmake says how.
function(gossamer_embed variable header)
  string(REGEX REPLACE "\\.h$" ".embedded.cc" name "${header}")
  set(out "${PROJECT_BINARY_DIR}/gen/${name}")
  set(script "${PROJECT_SOURCE_DIR}/tools/cmake/embed_text.cmake")
  set(texts "")
  set(files "")
  foreach(pair IN LISTS ARGN)
    string(REGEX REPLACE "=.*$" "" constant "${pair}")
    string(REGEX REPLACE "^[^=]*=" "" file "${pair}")
    get_filename_component(file "${file}" ABSOLUTE)
    list(APPEND texts "${constant}=${file}")
    list(APPEND files "${file}")
  endforeach()
  add_custom_command(
    OUTPUT "${out}"
    COMMAND "${CMAKE_COMMAND}" -D "OUT=${out}" -D "HEADER=${header}" -D "TEXTS=${texts}" -P "${script}"
    DEPENDS "${script}" ${files}
    COMMENT "embedding the texts of ${header}"
    VERBATIM)
  set(${variable} "${out}" PARENT_SCOPE)
endfunction()

# Target generated_sources: all that must exist before a tool can read every source.
function(gossamer_generated_sources)
  get_property(generated GLOBAL PROPERTY GOSSAMER_GENERATED)
  add_custom_target(generated_sources)
  if(generated)
    add_dependencies(generated_sources ${generated})
  endif()
endfunction()

# gossamer_program(<name> SOURCES ... [DEPS ...]): build/<preset>/bin/<name>.
function(gossamer_program name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;DEPS")
  gossamer_check_arguments(gossamer_program "${name}" ${arg_UNPARSED_ARGUMENTS})
  add_executable(${name} ${arg_SOURCES})
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${arg_DEPS} gossamer_flags)
  gossamer_reuse_pch(${name})
endfunction()

# gossamer_self_contained(<program>): the program needs only the C library and OpenSSL, because the systems on which it is installed
# have an older C++ library than the compiler. The libraries that are written in C++ go in too, so that the process has only one.
function(gossamer_self_contained program)
  if(PROJECT_IS_TOP_LEVEL AND NOT GOSSAMER_SANITIZE)
    target_link_options(${program} PRIVATE -static-libstdc++ -static-libgcc LINKER:--as-needed)
    set_target_properties(${program} PROPERTIES CXX_LINKER_LAUNCHER "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/link_statically.sh")
  endif()
endfunction()

# gossamer_pch(<name> HEADERS ... [DEPS ...] [TEST]): a library of nothing but these headers, compiled. Targets reuse it.
function(gossamer_pch name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "TEST" "" "HEADERS;DEPS")
  set(source "${PROJECT_BINARY_DIR}/gen/${name}.cc")
  if(NOT EXISTS "${source}")
    file(WRITE "${source}" "// Exists so that the precompiled header has a target.\n")
  endif()
  add_library(${name} OBJECT "${source}")
  target_link_libraries(${name} PRIVATE gossamer_flags ${arg_DEPS})
  if(arg_TEST)
    gossamer_test_flags(${name})
  endif()
  target_precompile_headers(${name} PRIVATE ${arg_HEADERS})
endfunction()

# All precompiled headers: reading the standard library and Abseil takes half of a compiler's time. Libraries that few sources
# read stay out: what a header defines is compiled again into every source that gets it, ten seconds each of CLI11 under
# sanitizers. Sources include what they need nevertheless; the tidy preset compiles without.
function(gossamer_precompiled_headers)
  if(NOT GOSSAMER_PCH)
    return()
  endif()
  set(common
    <algorithm> <array> <bit> <deque> <functional> <map> <memory> <optional> <set> <span> <string> <string_view>
    <utility> <variant> <vector>)
  set(abseil <absl/container/flat_hash_map.h> <absl/strings/str_cat.h> <absl/strings/str_format.h>)
  gossamer_pch(gossamer_common_pch HEADERS ${common} ${abseil} DEPS absl::flat_hash_map absl::str_format)
  gossamer_pch(gossamer_cold_pch HEADERS ${common} ${abseil} DEPS absl::flat_hash_map absl::str_format)
  gossamer_cold(gossamer_cold_pch)
  gossamer_pch(gossamer_once_pch HEADERS ${common} ${abseil} DEPS absl::flat_hash_map absl::str_format)
  gossamer_cold(gossamer_once_pch ONCE)
  if(GOSSAMER_TESTS)
    gossamer_pch(gossamer_gtest_pch TEST
      HEADERS ${common} ${abseil} <gmock/gmock.h> <gtest/gtest.h>
      DEPS absl::flat_hash_map absl::str_format GTest::gtest GTest::gmock)
  endif()
endfunction()

function(gossamer_reuse_pch target)
  if(GOSSAMER_PCH)
    target_precompile_headers(${target} REUSE_FROM gossamer_common_pch)
  endif()
endfunction()

# What test code is compiled with besides gossamer_flags: light optimisation in every preset, as no test is hot itself. Under
# sanitizers none, which takes a third less of the compiler's time.
function(gossamer_test_flags target)
  set(level -Og)
  if(GOSSAMER_SANITIZE)
    set(level -O0)
  endif()
  target_compile_options(${target} PRIVATE ${level})
  target_include_directories(${target} PRIVATE "${PROJECT_BINARY_DIR}/gen/for_tests")
endfunction()
