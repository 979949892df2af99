#!/usr/bin/env python3
"""What `tools/dev build arm64` made, under emulation: `arm64_test.py <its directory> <this machine's gossamer-server>`."""

import os
import pathlib
import shlex
import sys
import unittest

from pods import ROOT

import case
from control_plane import run
from image import make_image
from servers import Fleet, until

BUILD = ""


class Arm64(case.Case):
    def test_stored_digests(self):
        if not os.path.exists(f"{BUILD}/bin/gossamer-sim"):
            self.skipTest("only the server was built")
        self.run_program("qemu-aarch64", "-L", f"{BUILD}-sysroot", f"{BUILD}/bin/gossamer-sim", "digests", "--check",
                         "scenarios/digests.txt", "--max-nodes", 12, cwd=ROOT)

    def test_the_image_takes_over_from_a_server_of_this_machine(self):
        make_image(BUILD, self.directory)
        root = f"{self.directory}/bundle/rootfs"
        self.assertIn("test-arm64", run("umoci", "list", "--layout", f"{self.directory}/image"))
        emulator = ["qemu-aarch64", "-L", root]
        program = pathlib.Path(self.directory, "emulated")
        program.write_text(f'#!/bin/sh\nexec {shlex.join([*emulator, f"{root}/usr/bin/gossamer-server"])} "$@"\n', encoding="utf-8")
        program.chmod(0o755)
        emulated = Fleet(str(program), f"{self.directory}/arm64")
        self.addCleanup(emulated.close)
        both = here, there = [fleet.ours(15000, enable_debug_command="yes") for fleet in (self.fleet, emulated)]
        self.fleet.form([here], [there])
        # `char` has no sign there, and `long double` has more bits.
        for words in ("SET café é", "RPUSH list -1 -300 é", "ZADD sorted 0 é 0 e -1.5 x", "XADD stream 1-1 f -7", "PFADD seen é"):
            here(*words.split())
        self.fleet.attach(there, here, both)
        there("CLUSTER", "FAILOVER")
        until(lambda: here.replication().get("master_link_status") == "up" and there.info()["cluster_state"] == "ok", "the failover")
        self.assertEqual(run(*emulator, f"{root}/usr/bin/redis-cli", "-p", str(there.port), "get", "café"), "é\n")
        self.assertEqual(there("EVAL", "return redis.call('incrbyfloat', KEYS[1], '0.1')", 1, "number"), "0.1")
        until(lambda: here("DEBUG", "DIGEST") == there("DEBUG", "DIGEST"), "both to have the same data")
        self.assertEqual(here("DBSIZE"), 6)
        self.assertIn("https", run(*emulator, f"{root}/usr/bin/curl", "--version"))
        self.assertEqual(there.stop(), 0)


if __name__ == "__main__":
    BUILD = os.path.abspath(sys.argv.pop(1))
    case.programs["server"] = os.path.abspath(sys.argv.pop(1))
    if not os.path.exists(f"{BUILD}/bin/gossamer-server"):
        case.skip("needs tools/dev build arm64")
    unittest.main(verbosity=2)
