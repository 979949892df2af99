#!/usr/bin/env bash
# The part of tools/dev that provides the compiler, CMake and Node.js, which are newer than Debian's.

gcc_version=16
cmake_version=4.4
node_version=26
# The newest cross compiler that conda-forge has.
cross_gcc_version=15
toolchain=$PWD/build/toolchain
PATH=$toolchain/bin:$PATH

# has_version <version> <command>...: whether the first version number that the command prints is at least that.
has_version() {
  local printed
  printed=$("${@:2}" 2>/dev/null) && [[ $printed =~ [0-9]+(\.[0-9]+)* ]] &&
    printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort --version-sort --check=quiet
}

# fetch_tool <name for the user> <directory> <package of conda-forge>
fetch_tool() {
  command -v micromamba >/dev/null || fail "$1 or newer is missing.
Put it on the PATH, or install micromamba, with which tools/dev fetches it from conda-forge. Then run the same command again."
  show_and_run micromamba create -y -q -p "$toolchain/$2" -c conda-forge "$3" || fail "cannot fetch $1 from conda-forge"
  mkdir -p "$toolchain/bin"
}

# write_launcher <name> <program> [argument]...
write_launcher() {
  printf '#!/usr/bin/env bash\nexec %s"$@"\n' "$(printf '%q ' "${@:2}")" >"$toolchain/bin/$1"
  chmod +x "$toolchain/bin/$1"
  hash -r
}

# fetch_gcc <name for the user> <directory> <package of conda-forge>
fetch_gcc() {
  local specs
  fetch_tool "$@"
  specs=$(find "$toolchain/$2/lib/gcc" -name specs)
  # The tests find the compiler's C++ library by a run path. The shipped programs contain that library, and must have no run path.
  sed -i "s|%{!static:-rpath [^}]*}|%{!static:%{!static-libgcc:-rpath ${specs%/*}}}|" "$specs"
}

provide_cmake() {
  local program
  has_version $cmake_version cmake --version && return
  fetch_tool "CMake $cmake_version" cmake "cmake=$cmake_version"
  for program in cmake ctest cpack; do write_launcher $program "$toolchain/cmake/bin/$program"; done
}

# conda-forge's compiler has a C library of its own, but Debian's libraries need Debian's.
provide_gcc() {
  local target=$HOSTTYPE-conda-linux-gnu
  has_version $gcc_version g++ -dumpversion && return
  fetch_gcc "GCC $gcc_version" gcc "gxx_impl_linux-${HOSTTYPE#x86_}=$gcc_version"
  write_launcher g++ "$toolchain/gcc/bin/$target-g++" --sysroot=/
  write_launcher gcov "$toolchain/gcc/bin/$target-gcov"
}

provide_cross_gcc() {
  has_version $cross_gcc_version aarch64-linux-gnu-g++ -dumpversion && return
  fetch_gcc "GCC $cross_gcc_version for arm64" gcc-arm64 "gxx_impl_linux-aarch64>=$cross_gcc_version"
  write_launcher aarch64-linux-gnu-g++ "$toolchain/gcc-arm64/bin/aarch64-conda-linux-gnu-g++"
}

provide_node() {
  local program
  [[ ${GOSSAMER_INSTALL:-yes} != no ]] || return 0
  has_version $node_version node --version && return
  fetch_tool "Node.js $node_version" node "nodejs=$node_version"
  for program in node npm; do ln -sf "$toolchain/node/bin/$program" "$toolchain/bin/"; done
}

# toolchain_for <preset>: fetches the tools that the PATH lacks into build/toolchain.
toolchain_for() {
  [[ ${GOSSAMER_INSTALL:-yes} != no ]] || return 0
  provide_cmake
  provide_gcc
  [[ $1 != arm64* ]] || provide_cross_gcc
  # By default, ccache identifies a compiler by its modification time, which for a launcher differs in each clone.
  [[ ! -d $toolchain/bin ]] || export CCACHE_COMPILERCHECK=${CCACHE_COMPILERCHECK:-'%compiler% --version'}
}
