// What ordinary programs expect of Linux: child processes, signals, timers, locks and file status.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <optional>
#include <string>

#include "tests/tools/guest/python_test.h"

namespace gossamer::guest {
namespace {

using ::testing::HasSubstr;
using ::testing::Optional;

using LinuxTest = PythonTest;

TEST_F(LinuxTest, AChildExecutesProgramsAndScripts) {
  directory_.Write("text", "no program");
  ExpectOnBothKernels(
      R"(
import signal, subprocess
with open("script", "w") as file: file.write("#!/bin/sh -e\necho $0 $1 $A | tr a-z A-Z; exit 3")
print(result(subprocess.call, ["./script"]))
os.chmod("script", 0o755)
print(subprocess.call(["./script", "a"], env={"A": "b", "PATH": "/usr/bin:/bin"}))
print(result(subprocess.call, ["./text"]), result(os.posix_spawn, "missing", ["a"], {}))
closed, kept = os.pipe()
os.set_inheritable(kept, True)
signal.signal(signal.SIGUSR1, signal.SIG_IGN)
child = os.posix_spawn(sys.executable, ["python3", "-Sc", f"""import os, signal
print(os.path.exists("/dev/fd/{closed}"), os.write({kept}, b"ab"), os.getppid() == {os.getpid()})
print(signal.getsignal(signal.SIGUSR1), *signal.pthread_sigmask(0, []), flush=True)
os.execv("/bin/sh", ["sh", "-c", "basename `readlink /proc/self/exe`"])
"""], {}, setsigmask=[12])
print(os.waitpid(child, 0)[1], os.read(closed, 9))
)",
      "EACCES\n./SCRIPT A B\n3\nENOEXEC ENOENT\nFalse 2 True\n1 12\nreadlink\n0 b'ab'\n");
}

TEST_F(LinuxTest, GroupsAreSignalledAndAwaited) {
  ExpectOnBothKernels(R"(
import signal, subprocess
child = subprocess.Popen(["sh", "-c", "sleep 99 & echo; wait"], stdout=-1, start_new_session=True)
child.stdout.readline()
print(os.getpgid(child.pid) == child.pid, os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG))
os.killpg(child.pid, signal.SIGTERM)
print(child.stdout.read(), os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)[2:])
print(os.waitpid(-child.pid, 0)[1], result(os.wait), result(os.kill, child.pid, 0))
)",
                      "True None\nb'' (17, 15, 2)\n15 ECHILD ESRCH\n");
}

TEST_F(LinuxTest, ProcessesShareMemoryAndRepeatExactly) {
  ExpectExactRepeats(Script(R"(
import multiprocessing, random, subprocess
def work(_):
    with count.get_lock():
        before = count.value
        time.sleep(random.random())
        count.value = before + 1
    return subprocess.getoutput("echo $$; date +%N; head -c 6 /dev/urandom | base64")
count = multiprocessing.Value("i")
with multiprocessing.Pool(2) as pool: print(pool.map(work, range(4)), "count", count.value)
)"),
                     "count 4");
}

TEST_F(LinuxTest, AChildChangesNothingOnTheHost) {
  world_.StartApplication("sh -c 'mkdir d; echo a > d/f; mv d e; cat e/f; sleep 2; date +%s'");
  world_.RunFor(Seconds(3));
  EXPECT_EQ(result_.log, "a\n1800000002\n");
  EXPECT_TRUE(std::filesystem::is_empty("."));
}

TEST_F(LinuxTest, NpmRunsAScriptThatRunsNodesTests) {
  if (!ResolveCommand("npm", {}).ok()) GTEST_SKIP() << "npm is not in PATH";
  directory_.Write("package.json", R"({"scripts": {"test": "node --test"}})");
  directory_.Write("a.test.js", "setTimeout(() => { throw Error('at ' + Date.now()) }, 60000)");
  world_.StartApplication("HOME=. npm test");
  world_.RunFor(Seconds(100));
  EXPECT_THAT(result_.log, HasSubstr("Error: at 1800000060")) << failure();
  EXPECT_THAT(result_.wait_status, Optional(1 << 8));
}

TEST_F(LinuxTest, BlockedSignalsWaitForSigtimedwaitOrAMask) {
  ExpectOnBothKernels(R"(
import ctypes
from signal import *
pthread_sigmask(SIG_BLOCK, [SIGUSR1, SIGCHLD])
for _ in range(2): os.kill(os.getpid(), SIGUSR1)
print(*sigpending(), sigtimedwait([SIGUSR1], 1).si_pid == os.getpid(), sigtimedwait([SIGUSR1], 0))
os.fork() or os._exit(7)
print(sigwaitinfo([SIGCHLD]).si_status)
signal(SIGUSR1, lambda *_: None)
libc, none = ctypes.CDLL(None), bytes(128)
for call, *arguments in [libc.sigsuspend], [libc.ppoll, None, 0, None], [libc.pselect, 0, *[None] * 4]:
    raise_signal(SIGUSR1)
    print(call(*arguments, none), *sigpending(), len(pthread_sigmask(SIG_BLOCK, [])))
)",
                      "10 True None\n7\n-1 2\n-1 2\n-1 2\n");
}

TEST_F(LinuxTest, TimersExpireOnTime) {
  Run(R"(
import ctypes, select, signal
libc = ctypes.CDLL(None)
def setting(interval, first): return (ctypes.c_long * 4)(interval, 0, first, 0)
fd, left, timer = libc.timerfd_create(time.CLOCK_REALTIME, 0), setting(0, 0), ctypes.c_void_p()
libc.timerfd_settime(fd, 0, setting(2, 3), None)
attempt(lambda: len(select.select([fd], [], [])[0]))
time.sleep(4.5)
libc.timerfd_gettime(fd, left)
print(os.read(fd, 8)[0], left[2])
attempt(lambda: os.read(fd, 8)[0])
libc.timerfd_settime(fd, 1, setting(0, int(time.time()) + 5), None)
attempt(lambda: os.read(fd, 8)[0])
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer))
libc.timer_settime(timer, 0, setting(1, 2), None)
for _ in range(2): attempt(lambda: signal.sigwaitinfo([signal.SIGALRM]).si_code)
libc.timer_delete(timer)
attempt(signal.sigtimedwait, [signal.SIGALRM], 9)
)");
  EXPECT_EQ(result_.log, "1 3.0\n3 1\n1 1.5\n1 5.0\n-2 2.0\n-2 1.0\nNone 9.0\n");
}

TEST_F(LinuxTest, LocksExcludeOtherFilesAndProcesses) {
  ExpectOnBothKernels(R"(
from fcntl import *
a, b = open("f", "w+"), open("f", "w+")
print(flock(a, LOCK_SH), flock(b, LOCK_SH), result(flock, a, LOCK_EX | LOCK_NB))
lockf(a, LOCK_EX, 10)
lockf(a, LOCK_UN, 2, 4)
reader, writer = os.pipe()
if os.fork() == 0:
    print([result(lockf, a, LOCK_SH | LOCK_NB, 1, at) for at in (3, 4, 6, 10)])
    os.write(writer, b"x")
    print(lockf(a, LOCK_EX), flock(a, LOCK_EX))
    os._exit(0)
os.read(reader, 1)
flock(b, LOCK_UN)
b.close()
os.wait()
)",
                      "None None EAGAIN\n['EAGAIN', None, 'EAGAIN', None]\nNone None\n");
}

TEST_F(LinuxTest, FilesHaveModesAndTimes) {
  directory_.Write("old", "");
  Run(R"(
def show(name):
    status = os.stat(name)
    print(oct(status.st_mode), round(status.st_mtime - time.time()), os.access(name, os.W_OK))
fd = os.open("new", os.O_CREAT | os.O_WRONLY, 0o462)
os.mkdir("d", 0o700)
time.sleep(5)
show("new")
os.write(fd, b"x")
os.fchmod(fd, 0o600)
show("new")
os.rename("new", "d/new")
show("d")
os.chmod("old", 0o400)
os.utime("old", (0, time.time() - 9))
show("old")
print(result(open, "old", "a"))
)");
  EXPECT_EQ(result_.log,
            "0o100440 -5 False\n0o100600 0 True\n0o40700 0 True\n0o100400 -9 False\nEACCES\n");
}

TEST_F(LinuxTest, NamedPipesMappingsAndDirectories) {
  ExpectOnBothKernels(R"(
import mmap
os.mkfifo("pipe")
print(result(os.open, "pipe", os.O_WRONLY | os.O_NONBLOCK))
fd = os.open("f", os.O_CREAT | os.O_RDWR)
os.posix_fallocate(fd, 0, 4)
if os.fork() == 0:
    mmap.mmap(fd, 4)[1:3] = b"bc"
    os.write(os.open("pipe", os.O_WRONLY), b"done")
    os._exit(0)
print(open("pipe").read(), os.pwritev(fd, [b"", b"a"], 0), os.read(fd, 9), mmap.mmap(fd, 1)[:])
os.makedirs("a/b")
for i in range(200): os.mknod(f"a/b/{i:0200}")
print(result(os.rename, "a", "a/b/c"), os.rename("a", "c"), os.path.exists("a/b"))
for entry in os.scandir("c/b"): os.remove(entry)
print(os.listdir("c/b"))
)",
                      "ENXIO\ndone 1 b'abc\\x00' b'a'\nEINVAL None False\n[]\n");
}

TEST_F(LinuxTest, SocketsWaitForAllAndPassDescriptors) {
  ExpectOnBothKernels(R"(
import threading
a, b = socketpair()
a.send(b"ab")
threading.Timer(0.02, a.send, [b"cde"]).start()
print(b.recv(4, MSG_WAITALL), b.recv(1))
reader, writer = os.pipe()
send_fds(a, [b"x"], [writer])
a.send(b"y")
os.close(writer)
a.close()
data, fds, *_ = recv_fds(b, 9, 1)
print(data, os.write(fds[0], b"z"), os.read(reader, 9), b.recv(9, MSG_WAITALL))
a, b = socketpair(type=SOCK_SEQPACKET)
for message in b"abc", b"d", b"e": a.send(message)
print(b.recv(2), b.recv(9))
)",
                      "b'abcd' b'e'\nb'x' 1 b'z' b'y'\nb'ab' b'd'\n");
}

TEST_F(LinuxTest, TimePassesInALoopThatPollsButAnEndlessOneHangs) {
  world_.application_call_limit = 20'000;
  Run(R"(
began = time.time()
while time.time() == began: os.getppid()
reader, writer = os.pipe2(os.O_NONBLOCK)
os.fork() or (time.sleep(3), os.write(writer, b"x"), os._exit(0))
while result(os.read, reader, 1) == "EAGAIN": pass
print(round(time.time() - began, 1))
while True: os.getppid()
)");
  EXPECT_EQ(result_.log, "3.0\n");
  EXPECT_THAT(failure(), HasSubstr("never blocks"));
}

TEST_F(LinuxTest, ALoopThatIsDoubledUntilItTakesTimeEnds) {
  Run(R"(
def rounds():
    for n in range(99):
        began = time.monotonic_ns()
        if time.monotonic_ns() - began > 1000: return n
print(max(rounds() for _ in range(20)) < 10)
)");
  EXPECT_EQ(result_.log, "True\n");
}

TEST_F(LinuxTest, AFailureWithTheErrorOfARefusedCallIsNotTheProgramsFault) {
  Run("result(os.memfd_create, 'a')\nsys.exit('my own fault')");
  EXPECT_THAT(result_.wait_status, Optional(1 << 8));
  world_.application_node = {};
  Run("os.memfd_create('a')");
  EXPECT_EQ(result_.wait_status, std::nullopt);
  EXPECT_EQ(failure(), "it fails with the error of memfd_create, which is not simulated");
}

}  // namespace
}  // namespace gossamer::guest
