# cmake -D WHAT=install|deb -D BUILD=<build> -D SOURCE=<repository> -D WORK=<scratch> [-D COMPILER=<c++>] -P package_test.cmake
#
# install: the programs of tests/released, written against an earlier release, find the installed libraries and build with
#          them. One prints what it printed then; the run of the quickstart has the digest that scenarios/digests.txt gives.
#          Every header that was installed then is there, and those that have moved can be included at their old paths.
# deb:     the Debian packages are made; the program out of the unpacked one runs its own copy of the quickstart, and the
#          server takes the configuration that its package brings.

function(run)
  execute_process(COMMAND ${ARGN} RESULT_VARIABLE code OUTPUT_VARIABLE out ERROR_VARIABLE err)
  if(NOT code EQUAL 0)
    string(JOIN " " line ${ARGN})
    message(FATAL_ERROR "${line}\nended with ${code}\n${out}\n${err}")
  endif()
  set(out "${out}" PARENT_SCOPE)
endfunction()

function(expect_files root)
  foreach(file IN LISTS ARGN)
    if(NOT EXISTS "${root}/${file}")
      message(FATAL_ERROR "${root}/${file} is not there")
    endif()
  endforeach()
endfunction()

function(expect_quickstart_digest text)
  file(STRINGS "${SOURCE}/scenarios/digests.txt" line REGEX "^quickstart\\.yaml 1 ")
  string(REGEX REPLACE "^.* " "" digest "${line}")
  string(FIND "${text}" "${digest}" at)
  if(NOT digest OR at EQUAL -1)
    message(FATAL_ERROR "expected the digest ${digest}, got\n${text}")
  endif()
endfunction()

set(files bin/gossamer-sim share/man/man1/gossamer-sim.1 share/bash-completion/completions/gossamer-sim
  share/zsh/vendor-completions/_gossamer-sim share/fish/vendor_completions.d/gossamer-sim.fish
  share/gossamer/schema/scenario.schema.json share/gossamer/wireshark/cluster_bus.lua
  share/gossamer/many_machines/slurm.sh
  share/gossamer/scenarios/quickstart.yaml share/doc/gossamer/copyright share/doc/gossamer/copyright.uplot
  share/doc/gossamer/copyright.lua)

file(REMOVE_RECURSE "${WORK}")
file(MAKE_DIRECTORY "${WORK}")
if(WHAT STREQUAL "install")
  run("${CMAKE_COMMAND}" --install "${BUILD}" --prefix "${WORK}/prefix")
  expect_files("${WORK}/prefix" ${files})
  set(configure "${CMAKE_COMMAND}" -G Ninja "-DCMAKE_PREFIX_PATH=${WORK}/prefix" "-DCMAKE_CXX_COMPILER=${COMPILER}")
  set(released "${SOURCE}/tests/released/358e2e1")
  run(${configure} -S "${released}/consumer" -B "${WORK}/consumer")
  run("${CMAKE_COMMAND}" --build "${WORK}/consumer")
  run("${WORK}/consumer/host_a_node")
  file(READ "${released}/consumer/expected.txt" expected)
  if(NOT out STREQUAL expected)
    message(FATAL_ERROR "host_a_node printed\n${out}\nand not\n${expected}")
  endif()
  run("${WORK}/consumer/run_scenario" "${WORK}/prefix/share/gossamer/scenarios/quickstart.yaml")
  expect_quickstart_digest("${out}")

  file(STRINGS "${released}/headers.txt" headers)
  expect_files("${WORK}/prefix/include/gossamer" ${headers})
  file(STRINGS "${SOURCE}/tools/cmake/moved_headers.txt" headers REGEX "^[^#]")
  list(TRANSFORM headers REPLACE "^([^ ]+).*" "#include \"\\1\"\n")
  string(JOIN "" text ${headers})
  file(WRITE "${WORK}/headers/headers.cc" "${text}")
  file(WRITE "${WORK}/headers/CMakeLists.txt" [[
cmake_minimum_required(VERSION 3.25)
project(headers LANGUAGES CXX)
find_package(gossamer 0.1 REQUIRED CONFIG)
add_library(headers OBJECT headers.cc)
target_link_libraries(headers PRIVATE gossamer::sim)
]])
  run(${configure} -S "${WORK}/headers" -B "${WORK}/headers/build")
  run("${CMAKE_COMMAND}" --build "${WORK}/headers/build")
else()
  run("${CMAKE_CPACK_COMMAND}" --config "${BUILD}/CPackConfig.cmake" -B "${WORK}")
  file(GLOB runtime "${WORK}/gossamer_*.deb")
  file(GLOB development "${WORK}/libgossamer-dev_*.deb")
  run(dpkg-deb --field "${runtime}" Package Version Depends)
  if(NOT out MATCHES "Package: gossamer\nVersion: [0-9]+\\.[0-9]+\\.[0-9]+" OR NOT out MATCHES "Depends: .*libc6")
    message(FATAL_ERROR "unexpected control fields\n${out}")
  endif()
  run(dpkg-deb --extract "${runtime}" "${WORK}/root")
  expect_files("${WORK}/root/usr" ${files})
  file(GLOB server "${WORK}/gossamer-server_*.deb")
  run(dpkg-deb --field "${server}" Package Depends)
  if(NOT out MATCHES "Depends: .*adduser" OR NOT out MATCHES "Depends: .*libssl3")
    message(FATAL_ERROR "unexpected control fields\n${out}")
  endif()
  run(dpkg-deb --control "${server}" "${WORK}/control")
  expect_files("${WORK}/control" postinst prerm postrm)
  run(dpkg-deb --extract "${server}" "${WORK}/server")
  expect_files("${WORK}/server/usr" lib/systemd/system/gossamer-server.service share/doc/gossamer-server/copyright
    share/doc/gossamer-server/copyright.lua bin/gossamer-backup)
  # A wrong directive behind the file's own ends the program with the complaint about this one, and no other.
  execute_process(RESULT_VARIABLE code ERROR_VARIABLE err COMMAND "${WORK}/server/usr/bin/gossamer-server"
    "${WORK}/server/usr/share/gossamer-server/server.conf" --nosuch 1)
  if(NOT code EQUAL 2 OR NOT err MATCHES "nosuch")
    message(FATAL_ERROR "the server ended with ${code}\n${err}")
  endif()
  run(dpkg-deb --extract "${development}" "${WORK}/dev")
  expect_files("${WORK}/dev/usr" include/gossamer/sim/model/world.h)
  run("${WORK}/root/usr/bin/gossamer-sim" run "${WORK}/root/usr/share/gossamer/scenarios/quickstart.yaml" --seed 1)
  expect_quickstart_digest("${out}")
endif()
file(REMOVE_RECURSE "${WORK}")
