"""The programs that are packaged have Debian's hardening, as their ELF files show.

hardening_test.py <readelf> <build directory> <fortified: 1 or 0> [unittest arguments]
"""

import pathlib
import subprocess
import sys
import unittest

READELF, BUILD, FORTIFIED = sys.argv[1], pathlib.Path(sys.argv[2]), sys.argv[3] == "1"


def read(file, *options):
    return subprocess.run([READELF, "--wide", *options, BUILD / file], check=True, capture_output=True, text=True).stdout


class Hardening(unittest.TestCase):
    def test_programs_are_position_independent_and_read_only_after_loading(self):
        for program in ("bin/gossamer-server", "bin/gossamer-sim"):
            with self.subTest(program):
                text = read(program, "--program-headers", "--dynamic")
                self.assertRegex(text, r"\(FLAGS_1\).* PIE\b")
                self.assertRegex(text, r"\(FLAGS_1\).* NOW\b")
                self.assertRegex(text, r"\n +GNU_RELRO ")
                self.assertRegex(text, r"\n +GNU_STACK .* RW +0")

    # Debian's Lua brings the same symbols into the programs, so these two look at libraries that hold only our code.

    def test_code_that_reads_from_the_network_has_a_stack_protector(self):
        for library in ("bus", "resp", "commands", "scripting", "server_tool", "net"):
            with self.subTest(library):
                self.assertTrue("UND __stack_chk_fail" in read(f"lib/libgossamer_{library}.a", "--syms"))

    @unittest.skipUnless(FORTIFIED, "_FORTIFY_SOURCE needs an optimized build")
    def test_the_server_calls_the_checked_functions_of_the_c_library(self):
        self.assertTrue("UND __snprintf_chk" in read("lib/libgossamer_node.a", "--syms"))
        self.assertTrue("UND __syslog_chk" in read("lib/libgossamer_server_tool.a", "--syms"))


if __name__ == "__main__":
    del sys.argv[1:4]
    unittest.main(verbosity=2)
