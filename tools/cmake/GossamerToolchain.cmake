# Language level, launcher, linker, and the one interface target that carries our private compile flags.

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
endif()
set(CMAKE_LINK_DEPENDS_NO_SHARED ON)
set(CMAKE_VERIFY_INTERFACE_HEADER_SETS ${GOSSAMER_TESTS})
set(CMAKE_UNITY_BUILD ${GOSSAMER_UNITY})
# Each batch reads our headers and instantiates the same templates again, which takes two seconds or more. The limit keeps
# the build after a one-line change short.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 20)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/lib")

set(oldest_GNU 16)
set(oldest_Clang 22)
if(CMAKE_CROSSCOMPILING)
  # Neither Debian nor conda-forge has a newer cross compiler.
  set(oldest_GNU 15)
endif()
if(NOT CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL "${oldest_${CMAKE_CXX_COMPILER_ID}}" OR NOT oldest_${CMAKE_CXX_COMPILER_ID})
  message(FATAL_ERROR "Gossamer needs g++ ${oldest_GNU} or clang++ ${oldest_Clang}, or newer, but ${CMAKE_CXX_COMPILER} is "
    "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}. After you change the compiler, delete ${PROJECT_BINARY_DIR}.")
endif()

# ccache makes the paths below its base directory relative, so that clones in different directories share its results.
set(ccache_base "")
if(PROJECT_IS_TOP_LEVEL AND CMAKE_GENERATOR STREQUAL "Ninja" AND NOT GOSSAMER_COVERAGE)
  set(ccache_base "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" CCACHE_NOHASHDIR=1)
endif()

if(GOSSAMER_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  find_program(GOSSAMER_CCACHE_PROGRAM ccache)
  if(GOSSAMER_CCACHE_PROGRAM)
    # Precompiled headers defeat ccache unless it is told that their timestamps and macros may be trusted.
    set(CMAKE_CXX_COMPILER_LAUNCHER
      "${CMAKE_COMMAND}" -E env ${ccache_base}
      "CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime"
      "${GOSSAMER_CCACHE_PROGRAM}")
  endif()
endif()

# Linked PRIVATE and only within this build: nothing of it reaches a consumer of an installed library.
add_library(gossamer_flags INTERFACE)

target_compile_options(gossamer_flags INTERFACE
  -Wall
  -Wextra
  -Wcast-qual
  -Wdouble-promotion
  -Wextra-semi
  -Wfloat-conversion
  -Wformat=2
  -Wimplicit-fallthrough
  -Wnon-virtual-dtor
  -Woverloaded-virtual
  -Wpointer-arith
  -Wredundant-decls
  -Wundef
  -Wunused
  -Wvla
  # A simulated result must not depend on whether the compiler fused a multiply and an add.
  -ffp-contract=off)
if(NOT GOSSAMER_COVERAGE)
  # No build path in any binary, message or __FILE__ (gcovr, though, wants the sources where they are).
  target_compile_options(gossamer_flags INTERFACE "-ffile-prefix-map=${PROJECT_SOURCE_DIR}/=")
endif()
if(ccache_base)
  file(RELATIVE_PATH sources "${PROJECT_BINARY_DIR}" "${PROJECT_SOURCE_DIR}/")
  target_compile_options(gossamer_flags INTERFACE "-ffile-prefix-map=${sources}=")
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(gossamer_flags INTERFACE
    # g++ counts a constructor parameter named like a member function as a shadow; only locals matter to us.
    -Wshadow=compatible-local
    -Wduplicated-branches
    -Wduplicated-cond
    # These two warnings are prone to false positives inside std::string in optimized builds.
    -Wno-array-bounds -Wno-stringop-overflow
    # No garbage collection in the compiler below 1 GiB, which saves a twentieth of its time.
    --param=ggc-min-heapsize=1048576)
else()
  target_compile_options(gossamer_flags INTERFACE
    # In a unity build a local name would shadow those of other files.
    $<$<NOT:$<BOOL:${GOSSAMER_UNITY}>>:-Wshadow>
    -Wunreachable-code
    -Wthread-safety)
endif()

# Left alone, clang++ takes the C++ library of the system's GCC, which may be too old.
find_program(GOSSAMER_GXX_PROGRAM g++)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND GOSSAMER_GXX_PROGRAM AND PROJECT_IS_TOP_LEVEL)
  execute_process(COMMAND "${GOSSAMER_GXX_PROGRAM}" -print-libgcc-file-name OUTPUT_VARIABLE libgcc COMMAND_ERROR_IS_FATAL ANY)
  cmake_path(GET libgcc PARENT_PATH gcc)
  cmake_path(NORMAL_PATH gcc)
  target_compile_options(gossamer_flags INTERFACE "--gcc-install-dir=${gcc}")
  target_link_options(gossamer_flags INTERFACE "--gcc-install-dir=${gcc}" "LINKER:-rpath,${gcc}")
endif()


if(GOSSAMER_WERROR)
  target_compile_options(gossamer_flags INTERFACE -Werror)
endif()
if(GOSSAMER_HARDENED)
  target_compile_definitions(gossamer_flags INTERFACE _GLIBCXX_ASSERTIONS)
endif()
if(GOSSAMER_X86_LEVEL AND CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|AMD64)$")
  target_compile_options(gossamer_flags INTERFACE "-march=${GOSSAMER_X86_LEVEL}")
endif()
# A cross compiler finds only the linker that came with it. A project that includes this one would inherit the option.
if(NOT CMAKE_CROSSCOMPILING AND PROJECT_IS_TOP_LEVEL)
  # The first of these linkers that works with the compiler is used, or else the compiler's default. The mold of Debian 13 cannot read
  # the linker script with which GCC 16 adds libatomic, a library that Gossamer does not need.
  foreach(linker "-fuse-ld=mold" "-fuse-ld=mold;-fno-link-libatomic" "-fuse-ld=lld")
    try_compile(links SOURCE_FROM_CONTENT linker.cc "int main() {}" LINK_OPTIONS ${linker} NO_CACHE)
    if(links)
      target_link_options(gossamer_flags INTERFACE ${linker})
      break()
    endif()
  endforeach()
endif()

# Debian's hardening, as dpkg-buildflags gives it with hardening=+all; -Wformat=2 above includes the warning about format
# security. A project that includes this one chooses its own, and sanitizers report the same faults in more detail.
if(PROJECT_IS_TOP_LEVEL AND CMAKE_SYSTEM_NAME STREQUAL "Linux" AND NOT GOSSAMER_SANITIZE)
  # With all symbols bound at the start, calls into shared libraries need no detour through the procedure linkage table.
  target_compile_options(gossamer_flags INTERFACE -fstack-protector-strong -Werror=format-security -fno-plt)
  target_link_options(gossamer_flags INTERFACE $<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-pie> LINKER:-z,relro,-z,now)
  if(NOT CMAKE_POSITION_INDEPENDENT_CODE)
    target_compile_options(gossamer_flags INTERFACE -fPIE)
  endif()
  # The checked functions of the C library need an optimizing compiler. A level in CXXFLAGS is kept.
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  set(flags "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  if(flags MATCHES "-O[1-3gs]" AND NOT flags MATCHES "_FORTIFY_SOURCE")
    target_compile_options(gossamer_flags INTERFACE -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  endif()
endif()

set(sanitize "${GOSSAMER_SANITIZE}")
if(GOSSAMER_FUZZ)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "GOSSAMER_FUZZ needs clang++: libFuzzer is part of it")
  endif()
  # Coverage feedback everywhere; only the fuzz programs themselves get libFuzzer's main.
  target_compile_options(gossamer_flags INTERFACE -fsanitize=fuzzer-no-link)
endif()
if(sanitize)
  target_compile_options(gossamer_flags INTERFACE
    "-fsanitize=${sanitize}"
    -fno-sanitize-recover=all
    -fno-omit-frame-pointer)
  target_link_options(gossamer_flags INTERFACE "-fsanitize=${sanitize}")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # The instrumentation hides the data flow that these warnings reason about.
    target_compile_options(gossamer_flags INTERFACE
      -Wno-maybe-uninitialized -Wno-array-bounds -Wno-stringop-overflow -Wno-stringop-overread)
  endif()
endif()
if(GOSSAMER_COVERAGE)
  target_compile_options(gossamer_flags INTERFACE --coverage -fprofile-abs-path -fprofile-update=atomic)
  target_link_options(gossamer_flags INTERFACE --coverage)
endif()
