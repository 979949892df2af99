"""The server as a service: under real systemd, under an init script, or with the settings of a unit applied directly.

Debian's units, init script and configuration are those of its installed package redis-server.
"""

import abc
import contextlib
import ctypes
import os
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import tempfile

from servers import PATIENCE, until

Path = pathlib.Path
DEBIAN_UNITS = Path("/lib/systemd/system")


def run(*words: object) -> str:
    done = subprocess.run([str(word) for word in words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=PATIENCE,
                          check=False)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, words))} ended with {done.returncode}: {done.stdout}")
    return done.stdout


class Service(abc.ABC):
    """`config`, `data` and `log` are paths as the server sees them."""

    def __init__(self, config: str, data: str, log: str, root: Path = Path("/")) -> None:
        self.config, self.data, self.log = config, data, log
        self._root = root

    def file(self, path: str) -> Path:
        """The path by which the test reaches a file of the server."""
        return self._root / path.lstrip("/")

    def configure(self, *lines: str) -> None:
        with self.file(self.config).open("a", encoding="utf-8") as text:
            text.writelines(line + "\n" for line in lines)

    def put(self, path: str, content: bytes) -> None:
        """Creates a file that belongs to the server's user."""
        self.file(path).write_bytes(content)
        owner = self.file(self.data).stat()
        os.chown(self.file(path), owner.st_uid, owner.st_gid)

    def log_text(self) -> str:
        return self.file(self.log).read_text(errors="replace") if self.file(self.log).exists() else ""

    @abc.abstractmethod
    def start(self) -> None:
        pass

    @abc.abstractmethod
    def stop(self) -> None:
        """Fails unless the manager sees an orderly end."""

    @abc.abstractmethod
    def restart_after_crash(self) -> None:
        pass


# ---- Without privileges ----

def settings_of(unit: Path, name: str) -> list[str]:
    return re.findall(rf"^{name}=(.*)$", unit.read_text(encoding="utf-8"), re.MULTILINE)


def allowed_calls(unit: Path) -> set[str]:
    """Evaluates an allow list of SystemCallFilter with the groups of the installed systemd."""
    groups: dict[str, list[str]] = {}
    for line in run("systemd-analyze", "syscall-filter").splitlines():
        if line.startswith("@"):
            members = groups[line] = []
        elif re.fullmatch(r"\s+[@\w-]+", line):
            members.append(line.strip())

    def expand(names: list[str]) -> set[str]:
        return {call for name in names for call in (expand(groups[name]) if name.startswith("@") else [name])}
    allowed = expand(["@default"])
    for value in settings_of(unit, "SystemCallFilter"):
        calls = expand(value.lstrip("~").split())
        allowed = allowed - calls if value.startswith("~") else allowed | calls
    return allowed


def kill_for_other_calls(allowed: set[str]) -> None:
    allow, kill_process = ctypes.c_uint32(0x7FFF0000), ctypes.c_uint32(0x80000000)
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(kill_process))
    for name in allowed:
        # This fails for the calls of other architectures.
        seccomp.seccomp_rule_add(rules, allow, seccomp.seccomp_syscall_resolve_name(name.encode()), 0)
    if seccomp.seccomp_load(rules) != 0:
        raise OSError("cannot load a system call filter")


class Filtered(Service):
    """Has the arguments, system call filter, umask and limit of open files of Debian's unit, and is stopped as by its init script."""

    def __init__(self, program: str, directory: Path) -> None:
        super().__init__(f"{directory}/redis.conf", str(directory), f"{directory}/log")
        self._unit = DEBIAN_UNITS / "redis-server.service"
        self._allowed = allowed_calls(self._unit)
        link = directory / "redis-server"
        link.symlink_to(program)
        self._words = [str(link), self.config, *settings_of(self._unit, "ExecStart")[0].split()[2:]]
        self.configure("bind 127.0.0.1", f"dir {self.data}", f"logfile {self.log}", f"pidfile {directory}/pid")
        self.process: subprocess.Popen[bytes] | None = None

    def _confine(self) -> None:
        os.umask(int(settings_of(self._unit, "UMask")[0], 8))
        files = min(int(settings_of(self._unit, "LimitNOFILE")[0]), resource.getrlimit(resource.RLIMIT_NOFILE)[1])
        resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        kill_for_other_calls(self._allowed)

    def start(self) -> None:
        starts = self.log_text().count("Ready to accept")
        process = self.process = subprocess.Popen(self._words, preexec_fn=self._confine, cwd="/", env={"PATH": os.defpath},
                                                  stderr=subprocess.DEVNULL)
        until(lambda: process.poll() is not None or self.log_text().count("Ready to accept") > starts, "the server")
        assert process.poll() is None, f"the server ended with {process.returncode} at its start"

    def stop(self) -> None:
        process = self.process
        assert process
        until(lambda: process.send_signal(signal.SIGTERM) or process.poll() is not None, "the server to end")
        assert process.returncode == 0, f"the server ended with {process.returncode}"

    def restart_after_crash(self) -> None:
        assert self.process and self.process.wait(PATIENCE) == -signal.SIGSEGV
        self.start()

    def close(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()


# ---- Under systemd ----

# Arguments: an empty directory. The machine's own files, devices and kernel settings stay out of systemd's reach.
_BOOT = """
set -e
mount -t tmpfs none "$1"
cd "$1"
mkdir upper work root
mount -t overlay none -o lowerdir=/,upperdir=upper,workdir=work root
cd root
mount -t proc none proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro none sys
mount -t cgroup2 none sys/fs/cgroup
for name in dev run tmp; do mount -t tmpfs -o mode=755 none $name; done
chmod 1777 tmp
for name in null zero full random urandom tty; do touch dev/$name && mount --bind /dev/$name dev/$name; done
mkdir dev/pts dev/shm run/units run/host-root
mount -t devpts -o newinstance none dev/pts
ln -s pts/ptmx dev/ptmx
touch dev/console
printf '[Unit]\\nDefaultDependencies=no\\n' | tee run/units/sysinit.target >run/units/basic.target
pivot_root . run/host-root
umount -l /run/host-root
exec env -i container=test SYSTEMD_UNIT_PATH=/run/units SYSTEMD_GENERATOR_PATH=/run/none \\
  /lib/systemd/systemd --unit=basic.target --log-target=console
"""
# A kernel or a container may allow systemd, but not the sandbox of a unit.
_TRIAL = """[Service]
Type=oneshot
ExecStart=/bin/true
User=nobody
PrivateUsers=yes
PrivateDevices=yes
PrivateTmp=yes
ProtectProc=invisible
ProtectSystem=strict
"""


class Unavailable(Exception):
    """This machine does not allow a Machine."""


class Machine:
    """systemd as process 1 of its own namespaces, on a throwaway overlay of this machine's root. It shares the test's network.

    REQUIRES: the test has namespaces of its own, from network.enter().
    """

    def __init__(self, stack: contextlib.ExitStack) -> None:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        group = self._make_control_group(directory / "groups", stack)
        (directory / "machine").mkdir()
        errors = directory / "errors"
        words = ["unshare", "--cgroup", "--mount", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "sh", "-c", _BOOT, "sh"]
        with errors.open("wb") as output:
            process = subprocess.Popen([*words, directory / "machine"], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                       preexec_fn=lambda: (group / "cgroup.procs").write_text("0"))
        stack.callback(process.wait)
        stack.callback(process.kill)
        # pivot_root moves the root of systemd's parent, too.
        self.root = Path(f"/proc/{process.pid}/root")
        until(lambda: process.poll() is not None or self._listens(), "systemd to start")
        if process.poll() is not None:
            raise Unavailable(errors.read_text())
        self._pid = int((group / "init.scope/cgroup.procs").read_text())
        (self.root / "run/units/trial.service").write_text(_TRIAL)
        try:
            self("systemctl", "daemon-reload")
            self("systemctl", "start", "trial")
        except AssertionError as error:
            raise Unavailable(f"{error} {self.console()}") from error

    def _listens(self) -> bool:
        """The target tells the new root from this machine's, which may have a systemd too."""
        return all(os.path.exists(self.root / "run" / name) for name in ("units/basic.target", "systemd/private"))

    @staticmethod
    def _make_control_group(mount_point: Path, stack: contextlib.ExitStack) -> Path:
        """One below the test's own. Outside of a namespace, mounting the hierarchy would reset its options for the whole machine."""
        clone_newcgroup = 0x02000000
        mount_point.mkdir()
        try:
            if ctypes.CDLL(None).unshare(clone_newcgroup) != 0:
                raise OSError("no namespace for control groups")
            run("mount", "-t", "cgroup2", "none", mount_point)
            stack.callback(run, "umount", mount_point)
            group = Path(tempfile.mkdtemp(prefix="gossamer-test-", dir=mount_point))
        except (AssertionError, OSError) as error:
            raise Unavailable(str(error)) from error

        def remove() -> None:
            until(lambda: "populated 0" in (group / "cgroup.events").read_text(), "the machine's processes to end")
            for path, _, _ in os.walk(group, topdown=False):
                os.rmdir(path)
        stack.callback(remove)
        return group

    def __call__(self, *words: object) -> str:
        return run("nsenter", "--target", self._pid, "--all", "--root", "--wd", *words)

    def install(self, source: Path | str, path: str) -> None:
        target = self.root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)

    def console(self) -> str:
        return (self.root / "dev/console").read_text(errors="replace")


class Unit(Service):
    def __init__(self, machine: Machine, name: str, config: str, data: str, log: str) -> None:
        super().__init__(config, data, log, machine.root)
        self._machine, self._name = machine, name
        machine("systemctl", "daemon-reload")

    def _show(self, name: str) -> str:
        return self._machine("systemctl", "show", "--value", "--property", name, self._name).strip()

    def start(self) -> None:
        # This resets the limit on the rate of starts, and fails for a unit that is not loaded.
        with contextlib.suppress(AssertionError):
            self._machine("systemctl", "reset-failed", self._name)
        self._machine("systemctl", "start", self._name)

    def stop(self) -> None:
        assert (state := self._show("ActiveState")) == "active", state
        self._machine("systemctl", "stop", self._name)
        assert (result := self._show("Result")) == "success", result

    def restart_after_crash(self) -> None:
        if self._show("Restart") == "no":
            until(lambda: self._show("ActiveState") == "failed", "systemd to notice the crash")
            self.start()
        else:
            until(lambda: self._show("NRestarts") == "1" and self._show("ActiveState") == "active", "systemd to restart the server")


class InitScript(Service):
    def __init__(self, machine: Machine, name: str) -> None:
        super().__init__(f"/etc/{name}/{name}.conf", f"/var/lib/{name}", f"/var/log/{name}/{name}-server.log", machine.root)
        self._machine = machine
        # The script would hand over to systemctl.
        self._script = ["env", "SYSTEMCTL_SKIP_REDIRECT=1", f"/etc/init.d/{name}-server"]
        self._pid_file = f"/run/{name}/{name}-server.pid"

    def start(self) -> None:
        assert "failed" not in (said := self._machine(*self._script, "start")), said
        self._machine(*self._script, "status")

    def stop(self) -> None:
        assert "failed" not in (said := self._machine(*self._script, "stop")), said
        assert self.log_text().endswith("bye bye...\n")

    def restart_after_crash(self) -> None:
        process = self.file(f"/proc/{int(self.file(self._pid_file).read_text())}")
        until(lambda: not process.exists(), "the crashed server to be gone")
        self.start()
