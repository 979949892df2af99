#!/usr/bin/env bash
# The part of tools/dev that installs packages.
# shellcheck disable=SC2034  # variables are shared with tools/dev

# What each kind of work needs, by the names that Debian 12 and 13 share.
packages_libraries=(libabsl-dev libprotobuf-dev libcli11-dev nlohmann-json3-dev libyaml-cpp-dev liblua5.1-0-dev libasio-dev libssl-dev
  libjemalloc-dev liblz4-dev libzstd-dev)
packages_build=(
  g++ ninja-build ccache mold python3 protobuf-compiler "${packages_libraries[@]}" libgtest-dev libgmock-dev libbenchmark-dev)
packages_servers=(redis-server redis-tools openssl)
packages_basic=(redis-tools)
packages_site=(mkdocs python3-markdown-it graphviz)
packages_test=(clang-format-22 shellcheck flake8 mypy python3-jsonschema python3-yaml python3-prometheus-client python3-junitparser
  "${packages_site[@]}" mandoc zsh fish tshark dpkg-dev file chromium "${packages_servers[@]}" python3-redis iproute2
  curl gdb git parallel rsync eslint node-css-tree lintian systemd)
packages_slow=(debootstrap mmdebstrap umoci crun containernetworking-plugins iptables python3-celery python3-rq)
packages_picture=(chromium fonts-inter)
packages_package=(dpkg-dev file "${packages_site[@]}")
packages_arm64=(qemu-user mmdebstrap umoci)
packages_clang=(clang-22 libclang-rt-22-dev)
packages_lint=(clang-tidy-22 git)
packages_coverage=(gcovr)
packages_simulators=(libns3-dev libsimgrid-dev)

as_root() {
  if [[ $EUID -eq 0 ]]; then
    "$@"
  elif command -v sudo >/dev/null; then
    sudo "$@"
  else
    echo "E: only root can install packages, and there is no sudo" >&2
    return 1
  fi
}

# remedy <what apt-get said> <packages>...: one line, a command where there is one.
remedy() {
  local said=$1 sudo=''
  shift
  [[ $EUID -eq 0 ]] || sudo='sudo '
  case $said in
    *'dpkg was interrupted'*) echo "${sudo}dpkg --configure -a" ;;
    *'fix-broken'* | *'held broken packages'*) echo "${sudo}apt-get --fix-broken install" ;;
    *'Could not get lock'* | *'Unable to acquire'* | *'Unable to lock'*)
      echo "${sudo}apt-get install -o DPkg::Lock::Timeout=-1 $*    # waits for the other installation" ;;
    *'enough free space'* | *'No space left'*) echo "${sudo}apt-get clean    # or free space otherwise" ;;
    *'Failed to fetch'* | *'Temporary failure resolving'* | *'Could not resolve'* | *'Unable to fetch'*)
      echo "${sudo}apt-get update    # once it reaches the servers that /etc/apt names" ;;
    *'Unable to locate package'* | *'no installation candidate'*)
      echo "${sudo}apt-get update    # the names are those of Debian: elsewhere install what corresponds" ;;
    *) echo "${sudo}apt-get install $*" ;;
  esac
}

apt_install() {
  # Old lists often suffice, so only the installation decides.
  as_root env LC_ALL=C apt-get update -qq || true
  as_root env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"
}

# Installs those of the given packages that are missing, or exits with apt's error and the remedy: a build that
# went on without them would fail many minutes later, far from the cause.
install() {
  local package installed log said missing=()
  if [[ ${GOSSAMER_INSTALL:-yes} == no ]]; then
    return
  fi
  if ! command -v dpkg-query >/dev/null; then
    say "not a Debian system: see BUILD.md for what must be installed"
    return
  fi
  installed=$(dpkg-query -W -f ' ${Package}=${db:Status-Status} ' "$@" 2>/dev/null || true)
  for package in "$@"; do
    if [[ $installed != *" $package=installed "* ]]; then missing+=("$package"); fi
  done
  if [[ ${#missing[@]} -eq 0 ]]; then
    return
  fi
  say "apt-get install -y --no-install-recommends ${missing[*]}"
  log=$(mktemp)
  if apt_install "${missing[@]}" 2>&1 | tee "$log"; then
    rm -f "$log"
    return
  fi
  # Errors and warnings, each once; without any, the last lines.
  said=$(grep -E '^(E|W|dpkg): |Depends: ' "$log" || tail -n 5 "$log")
  said=$(awk '!seen[$0]++' <<<"$said")
  rm -f "$log"
  fail "packages are missing: ${missing[*]}
$said
To fix this, run:
  $(remedy "$said" "${missing[@]}")
Then run the same command again. GOSSAMER_INSTALL=no goes on with what is installed."
}

# The libraries for tools/cmake/arm64.cmake. They are only unpacked, so nothing of them runs.
make_sysroot() {
  local sysroot=build/arm64-sysroot release
  # They must match this machine's protoc.
  release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  [[ ! -f $sysroot/usr/include/zstd.h ]] || return 0
  say "unpack Debian's libraries for arm64 into $sysroot"
  rm -rf "$sysroot.new"
  mkdir -p "$sysroot.new"
  mmdebstrap --quiet --variant=extract --skip=output/dev,check/qemu --architectures=arm64 \
    --include="${packages_libraries[*]} libgtest-dev libgmock-dev" "$release" - | tar -x -C "$sysroot.new" ||
    fail "cannot unpack the libraries for arm64"
  rm -rf "$sysroot"
  mv "$sysroot.new" "$sysroot"
}

packages_for() {
  case $1 in
    arm64 | arm64-tests)
      install "${packages_build[@]}" "${packages_arm64[@]}"
      make_sysroot
      ;;
    asan | clang | fuzz) install "${packages_build[@]}" "${packages_clang[@]}" ;;
    tidy) install "${packages_build[@]}" "${packages_clang[@]}" "${packages_lint[@]}" ;;
    coverage) install "${packages_build[@]}" "${packages_coverage[@]}" ;;
    *) install "${packages_build[@]}" ;;
  esac
}

command_install_deps() {
  install "${packages_build[@]}" "${packages_test[@]}" "${packages_clang[@]}" "${packages_lint[@]}" \
    "${packages_coverage[@]}" "${packages_arm64[@]}" "${packages_simulators[@]}" "${packages_picture[@]}" "${packages_slow[@]}"
}
