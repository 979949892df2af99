"""The client libraries that presets are compared with, each with a load program from presets/.

A program connects to the nodes in NODES with the library's default options, and sends requests at the rate of its last argument,
whatever becomes of earlier ones. It prints `begin`, and then `ok` or `error`, with the number of the request and the time in
milliseconds.

Three libraries come from npm (Node.js 26), redis-py and a Go compiler from conda-forge, and go-redis from Debian's suite forky, which
offers one version at a time. They are kept in the build directory.
"""

import dataclasses
import fcntl
import functools
import os
import pathlib
import shutil
import subprocess
import unittest

import case
from clients_test import PYTHON

SOURCES = pathlib.Path(case.HERE, "presets")


@dataclasses.dataclass(frozen=True)
class Program:
    arguments: list[str]
    environment: dict[str, str]


def run(*arguments: object, cwd: pathlib.Path | None = None, env: dict[str, str] | None = None) -> str:
    done = subprocess.run([str(one) for one in arguments], capture_output=True, text=True, check=False, timeout=600, cwd=cwd, env=env)
    assert done.returncode == 0, f"{' '.join(map(str, arguments))}\n{done.stdout}{done.stderr}"
    return done.stdout


def fetch(installer: str, *arguments: object, cwd: pathlib.Path | None = None) -> str:
    """Runs an installer, and skips the test if it is missing or fails."""
    if not shutil.which(installer):
        raise unittest.SkipTest(f"needs {installer}")
    try:
        return run(installer, *arguments, cwd=cwd)
    except AssertionError as error:
        raise unittest.SkipTest(f"{installer} failed: {str(error)[-500:]}") from error


def node_program(preset: str, directory: pathlib.Path) -> Program:
    if int(fetch("node", "--version")[1:].split(".")[0]) < 26:
        raise unittest.SkipTest("needs Node.js 26")
    wanted, installed = (SOURCES / "package-lock.json").read_bytes(), directory / "installed.json"
    if not installed.exists() or installed.read_bytes() != wanted:
        for name in ("package.json", "package-lock.json"):
            shutil.copy(SOURCES / name, directory)
        fetch("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", cwd=directory)
        installed.write_bytes(wanted)
    return Program(["node", str(SOURCES / "load.cjs"), preset], {"NODE_PATH": str(directory / "node_modules")})


def python_program(version: str, directory: pathlib.Path) -> Program:
    prefix = directory / f"redis-py-{version}"
    if not any(prefix.rglob("redis/backoff.py")):
        fetch("micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", "--no-deps", f"redis-py={version}")
    packages = next(prefix.rglob("redis/backoff.py")).parent.parent
    return Program([PYTHON, "-B", str(SOURCES / "load.py")], {"PYTHONPATH": str(packages)})


def unpack_go_redis(apt: pathlib.Path) -> None:
    """Debian 12 has no go-redis 9. Private package lists leave the machine's own as they are."""
    (apt / "lists/partial").mkdir(parents=True, exist_ok=True)
    mirrors = fetch("apt-get", "indextargets", "--format", "$(REPO_URI)", "Label: Debian").split()
    if not mirrors:
        raise unittest.SkipTest("needs Debian's package lists: apt-get update")
    (apt / "sources.list").write_text(f"deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] {mirrors[0]} forky main\n")
    options = [f"-oDir::Etc::sourcelist={apt}/sources.list", f"-oDir::Etc::sourceparts={apt}/none", f"-oDir::State::lists={apt}/lists",
               f"-oDir::Cache={apt}"]
    fetch("apt-get", *options, "update")
    fetch("apt-get", *options, "download", "golang-github-redis-go-redis-dev", "golang-github-cespare-xxhash-v2-dev",
          "golang-github-dgryski-go-rendezvous-dev", cwd=apt)
    for package in apt.glob("*.deb"):
        run("dpkg", "-x", package, apt / "root")


def go_program(directory: pathlib.Path) -> Program:
    path = directory / "apt/root/usr/share/gocode"
    # Without modules, the import path must exist as a directory.
    versioned = path / "src/github.com/redis/go-redis/v9"
    if not versioned.exists():
        unpack_go_redis(directory / "apt")
    if not versioned.exists():
        versioned.symlink_to(".")
    if not (directory / "go/bin/go").exists():
        fetch("micromamba", "create", "-y", "-q", "-p", directory / "go", "-c", "conda-forge", "go-nocgo")
    run(directory / "go/bin/go", "build", "-o", directory / "load", SOURCES / "load.go",
        env={**os.environ, "GO111MODULE": "off", "GOPATH": str(path), "GOCACHE": str(directory / "cache"), "CGO_ENABLED": "0"})
    # The preset has the connection pool of a machine with four cores.
    return Program([str(directory / "load")], {"GOMAXPROCS": "4"})


INSTALLERS = {
    "ioredis-5": functools.partial(node_program, "ioredis-5"),
    "node-redis-5": functools.partial(node_program, "node-redis-5"),
    "valkey-glide-2": functools.partial(node_program, "valkey-glide-2"),
    "redis-py-5": functools.partial(python_program, "5.3"),
    "redis-py-7": functools.partial(python_program, "7.4"),  # not a preset
    "go-redis-9": functools.partial(go_program),
}


def program_of(preset: str) -> Program:
    """Installs the preset's library if necessary. Raises SkipTest, with the reason, if that is not possible."""
    directory = pathlib.Path(case.programs["simulator"]).parents[1] / "preset_libraries"
    directory.mkdir(exist_ok=True)
    with open(directory / "lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return INSTALLERS[preset](directory)
