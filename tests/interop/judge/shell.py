"""Runs the blocks of a runbook verbatim, with `sh` and the real CLI."""

import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tempfile

from servers import PATIENCE

CLIS = ("valkey-cli", "redis-cli")
# The CLI exits with 0 whatever the nodes reply.
ERROR_REPLY = re.compile(r"^(\S+:\d+: )?((ERR|NO[A-Z]+|WRONGPASS|MISCONF|LOADING|OOM) |Failed!)", re.M)
FAILOVER_ATTEMPTS = 3
FAILOVER_S = 15
# Some commands visit thousands of slots one by one.
COMMAND_S = 10 * PATIENCE
# A wrong or missing address must not reach another server on this machine.
GUARD = """#!/bin/sh
case " $* " in {patterns}) exec {program} "$@";; esac
echo "$*" >> {refused}
exit 1
"""


class Hangs(AssertionError):
    pass


def script(block):
    return "\n".join(block["commands"])


def blocks(item, kind):
    return [block for block in item["runbook"] if block["kind"] == kind]


class Shell:
    def __init__(self, directory, servers, password=None, options=()):
        """The CLI always gets `options`, as with an alias."""
        self.path = pathlib.Path(tempfile.mkdtemp(dir=directory))
        self._servers = servers
        self._refused = self.path / "refused"
        # Not in `directory`, which may be mounted noexec.
        self._programs = tempfile.TemporaryDirectory()
        patterns = "|".join(f'*" -h {one.address} -p {one.port} "*|*" {one.address}:{one.port} "*' for one in servers)
        for name in CLIS:
            guard = pathlib.Path(self._programs.name, name)
            program = shlex.join([shutil.which(name) or shutil.which("redis-cli"), *options])
            guard.write_text(GUARD.format(patterns=patterns, program=program, refused=shlex.quote(str(self._refused))))
            guard.chmod(0o755)
        self._environment = {"PATH": f"{self._programs.name}:{os.environ['PATH']}", **({"REDISCLI_AUTH": password} if password else {})}

    def close(self):
        self._programs.cleanup()

    def execute(self, block, patience=COMMAND_S):
        """Returns the exit code, stdout and stderr."""
        with subprocess.Popen(["sh", "-c", script(block)], cwd=self.path, env=self._environment, text=True, errors="replace",
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True) as process:
            try:
                output, errors = process.communicate("yes\n" * 10, patience)
            except subprocess.TimeoutExpired:
                raise Hangs(f"`{script(block)}` does not return") from None
            finally:
                if process.returncode is None:
                    os.killpg(process.pid, signal.SIGKILL)
                assert not self._refused.exists(), f"not addressed to a node: {self._refused.read_text()[:200]}"
        return process.returncode, output.strip(), errors.strip()

    def named(self, block):
        """The nodes that the block asks, in its order."""
        nodes = {str(node.port): node for node in self._servers if node.up}
        ports = nodes if "--cluster " in script(block) else re.findall(r"(?:-p |:)(\d+)\b", script(block))
        return [nodes[port] for port in dict.fromkeys(ports) if port in nodes]

    def run(self, block):
        code, output, errors = self.execute(block)
        assert code == 0 and not ERROR_REPLY.search(f"{output}\n{errors}"), f"`{script(block)}` fails:\n{output[-1500:]}\n{errors}"

    def wait(self, block, patience):
        code, _, errors = self.execute(block, patience)
        assert code == 0, f"`{script(block)}` fails: {errors}"

    def follow(self, item, by_hand=lambda: None):
        """Follows the blocks as a script does. `by_hand` does the step of an item without a run block."""
        manual, last = not blocks(item, "run"), None
        for block in item["runbook"]:
            assert block["kind"] != "check", f"a live audit has to decide: {item['title']}"
            if block["kind"] == "run":
                self.run(last := block)
            elif last and item["remedy"] == "failover":
                self._finish_failover(last, block)
            else:
                if manual:
                    by_hand()
                    manual = False
                # A MEET may have to outlast the ban of a CLUSTER FORGET.
                self.wait(block, PATIENCE * (3 if item["remedy"] == "meet" else 1))
        if manual:
            by_hand()

    def _finish_failover(self, run, wait):
        """The server gives up after 5 s, which a busy machine can exceed."""
        for _ in range(FAILOVER_ATTEMPTS - 1):
            try:
                return self.wait(wait, FAILOVER_S)
            except Hangs:
                self.execute(run)
        return self.wait(wait, PATIENCE)
