"""The version of the packages follows the changelog, and needs no tag.

version_test.py <cmake>
"""

import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "tools/cmake/GossamerVersion.cmake"
cmake = ""


class Version(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        script = re.sub(r"set\(GOSSAMER_VERSION [\d.]+\)", "set(GOSSAMER_VERSION 1.2.3)", SCRIPT.read_text(encoding="utf-8"))
        (self.root / "version.cmake").write_text(script + 'message("${GOSSAMER_VERSION} ${GOSSAMER_PACKAGE_VERSION}")\n', encoding="utf-8")

    def git(self, *arguments: str) -> None:
        subprocess.run(["git", "-c", "user.name=Test", "-c", "user.email=test@example.org", *arguments], cwd=self.root,
                       capture_output=True, check=True)

    def commit(self) -> None:
        self.git("init")
        self.git("commit", "--allow-empty", "--message", "change")

    def versions(self, *sections: str) -> str:
        text = "# Changelog\n" + "".join(f"\n## {section}\n\n### Added\n" for section in sections)
        (self.root / "CHANGELOG.md").write_text(text, encoding="utf-8")
        return subprocess.run([cmake, "-P", "version.cmake"], cwd=self.root, capture_output=True, text=True, check=True).stderr.strip()

    def test_without_a_tag(self) -> None:
        self.commit()
        self.assertEqual(self.versions("1.2.3", "1.2.2"), "1.2.3 1.2.3")
        self.assertEqual(self.versions("1.2.3 (2027-01-08)", "1.2.2"), "1.2.3 1.2.3")
        self.assertRegex(self.versions("Unreleased", "1.2.2"), r"^1\.2\.3 1\.2\.3~git1\.\w{10}$")
        self.assertRegex(self.versions("Unreleased", "1.2.3"), r"^1\.2\.3 1\.2\.3\+git1\.\w{10}$")

    def test_without_a_repository(self) -> None:
        self.assertEqual(self.versions("1.2.3"), "1.2.3 1.2.3")
        self.assertEqual(self.versions("Unreleased", "1.2.3"), "1.2.3 1.2.3+dev")

    def test_a_tag_counts_unless_it_is_of_an_earlier_version(self) -> None:
        self.commit()
        self.git("tag", "v1.2.2")
        self.commit()
        self.assertEqual(self.versions("1.2.3", "1.2.2"), "1.2.3 1.2.3")
        self.git("tag", "v1.3.0")
        self.assertEqual(self.versions("Unreleased"), "1.3.0 1.3.0")
        self.commit()
        self.assertRegex(self.versions("Unreleased"), r"^1\.3\.0 1\.3\.0\+git1\.\w{10}$")


if __name__ == "__main__":
    cmake = sys.argv.pop(1)
    unittest.main(verbosity=2)
