// What ordinary programs expect of Linux: child processes, signals, timers, locks and file status.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <optional>
#include <string>

#include "tests/tools/guest/linux/python_test.h"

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

TEST_F(LinuxTest, AParentThatIgnoresItsChildrenHasNoZombies) {
  ExpectOnBothKernels(R"(
import ctypes, signal, struct
def forks(count):
    for _ in range(count):
        reader, writer = os.pipe()
        os.fork() or os._exit(3)
        os.close(writer), os.read(reader, 1), os.close(reader)
    ended = result(os.wait)
    print(ended if ended == "ECHILD" else ended[1])
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
forks(300)
os.system("exec grep -c 'SigIgn:.*1....$' /proc/%d/status" % os.getpid())
signal.signal(signal.SIGCHLD, signal.SIG_DFL)
forks(1)
SA_NOCLDWAIT = 2
ctypes.CDLL(None).sigaction(signal.SIGCHLD, struct.pack("136xi12x", SA_NOCLDWAIT), None)
forks(1)
)",
                      "ECHILD\n1\n768\nECHILD\n");
}

TEST_F(LinuxTest, OpenAndWorkingDirectoriesFollowARename) {
  ExpectOnBothKernels(R"(
top = os.getcwd()
os.makedirs("a/b")
fd = os.open("a/b", os.O_RDONLY)
os.chdir("a/b")
listener = create_server("socket", family=AF_UNIX)
os.rename(top + "/a", top + "/c")
os.makedirs(top + "/a/b")
os.mknod("file")
print(os.getcwd()[len(top):], sorted(os.listdir(fd)), os.stat("file", dir_fd=fd).st_size)
print(socket(AF_UNIX).connect(top + "/c/b/socket"), os.listdir(top + "/a/b"))
os.remove("file"), os.remove("socket"), os.rmdir(top + "/c/b"), os.mkdir(top + "/c/b")
print(result(os.getcwd), result(os.mknod, "file"), result(lambda: os.mknod("file", dir_fd=fd)))
)",
                      "/c/b ['file', 'socket'] 0\nNone []\nENOENT ENOENT ENOENT\n");
}

TEST_F(LinuxTest, PathsFailWithTheErrorOfTheirFirstBadPart) {
  ExpectOnBothKernels(R"(
os.mknod("file"), os.symlink("nothing", "link"), os.symlink("loop", "loop")
print(result(os.open, "link", os.O_CREAT | os.O_EXCL), result(os.mkdir, "link"),
      result(os.link, "file", "link"), result(socket(AF_UNIX).bind, "link"), os.path.exists("link"))
print(*(result(os.stat, name) for name in ("file/a", "file/a/b", "file/", "file/..", "nothing/..")))
print(*(result(call, "file/a") for call in (open, os.remove, os.chdir, os.readlink)))
print(result(os.stat, "loop"), result(os.stat, "x" * 256), result(os.open, "new/", os.O_CREAT))
print(*(result(lambda: os.stat("a", dir_fd=fd)) for fd in (os.open("file", os.O_RDONLY), 99)))
)",
                      "EEXIST EEXIST EEXIST EADDRINUSE False\n"
                      "ENOTDIR ENOTDIR ENOTDIR ENOTDIR ENOENT\nENOTDIR ENOTDIR ENOTDIR ENOTDIR\n"
                      "ELOOP ENAMETOOLONG EISDIR\nENOTDIR EBADF\n");
}

TEST_F(LinuxTest, ProcDescribesEachProcess) {
  ExpectOnBothKernels(R"(
import subprocess, threading
threading.Thread(target=threading.Event().wait, daemon=True).start()
status = dict(line.split()[:2] for line in open("/proc/self/status") if line.split()[1:])
print(status["Pid:"] == str(os.getpid()), status["Threads:"], int(status["VmRSS:"]) > 0)
child = subprocess.Popen(["cat"], stdin=-1, stdout=-1, bufsize=0)
child.stdin.write(b"x"), child.stdout.read(1)
def read(name): return open(f"/proc/{child.pid}/{name}").read()
fields = read("stat").split()
print(fields[1], int(fields[3]) == os.getpid(), len(fields), read("cmdline")[:3])
child.stdin.close()
os.waitid(os.P_PID, child.pid, os.WEXITED | os.WNOWAIT)
print(read("stat").split()[2], str(child.pid) in os.listdir("/proc"))
print(child.wait(), result(read, "stat"))
)",
                      "True 2 True\n(cat) True 52 cat\nZ True\n0 ENOENT\n");
}

TEST_F(LinuxTest, ListenersShareAPort) {
  ExpectOnBothKernels(R"(
import select
first = create_server(("127.0.0.1", 0), reuse_port=True)
address = first.getsockname()
second = create_server(address, reuse_port=True)
print(result(create_server, address), first.getsockopt(SOL_SOCKET, SO_REUSEPORT))
def takers(*listeners):
    found = set()
    for _ in range(50):
        with create_connection(address):
            (ready,), *_ = select.select(listeners, [], [])
            ready.accept()[0].close()
        found.add(listeners.index(ready))
    return sorted(found)
print(takers(first, second), first.close(), takers(second))
print(takers(create_server(("127.0.0.2", address[1])), second))
bound = socket()
bound.bind(("127.0.0.1", 0))
print(result(socket().bind, bound.getsockname()))
)",
                      "EADDRINUSE 1\n[0, 1] None [0]\n[1]\nEADDRINUSE\n");
}

TEST_F(LinuxTest, SocketsDescribeThemselvesAndDeferAnAccept) {
  ExpectOnBothKernels(R"(
import select, struct
listener, local = create_server(("127.0.0.1", 0)), create_server("socket", family=AF_UNIX)
print([s.getsockopt(SOL_SOCKET, SO_ACCEPTCONN) for s in (listener, local, socket())])
def peer(s): return struct.unpack("3i", s.getsockopt(SOL_SOCKET, SO_PEERCRED, 12))
if (child := os.fork()) == 0:
    client = socket(AF_UNIX)
    client.connect("socket")
    os._exit(peer(client)[0] != os.getppid())
print(peer(local.accept()[0]) == (child, os.getuid(), os.getgid()), os.wait()[1], peer(socket()))
listener.setsockopt(IPPROTO_TCP, TCP_DEFER_ACCEPT, 100)
client = create_connection(listener.getsockname())
print(listener.getsockopt(IPPROTO_TCP, TCP_DEFER_ACCEPT), select.select([listener], [], [], 0.02)[0])
client.send(b"x")
print(listener.accept()[0].recv(1))
)",
                      "[1, 1, 0]\nTrue 0 (0, -1, -1)\n127 []\nb'x'\n");
}

TEST_F(LinuxTest, ADeferredConnectionIsAcceptedWithoutDataInTheEnd) {
  Run(R"(
listener = create_server(("127.0.0.1", 0))
listener.setsockopt(IPPROTO_TCP, TCP_DEFER_ACCEPT, 5)
client = create_connection(listener.getsockname())
attempt(lambda: listener.accept()[1][0])
)");
  EXPECT_EQ(result_.log, "127.0.0.1 7.0\n");
}

TEST_F(LinuxTest, NodeCopiesAFile) {
  if (!ResolveCommand("node", {}).ok()) GTEST_SKIP() << "node is not in PATH";
  directory_.Write("a", "text");
  world_.StartApplication(R"(node -p 'fs.copyFileSync("a", "b"); fs.readFileSync("b", "utf8")')");
  world_.RunFor(Seconds(10));
  EXPECT_EQ(result_.log, "text\n") << failure();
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

TEST_F(LinuxTest, OnlyAFailureSoonAfterARefusedCallIsAttributedToIt) {
  Run("result(os.memfd_create, 'a')\ntime.sleep(3)\nsys.exit('my own fault')");
  EXPECT_THAT(result_.wait_status, Optional(1 << 8));
  EXPECT_EQ(result_.needed_call, std::nullopt);
  world_.application_node = {};
  Run("os.memfd_create('a')");
  EXPECT_EQ(result_.needed_call, "memfd_create");
}

}  // namespace
}  // namespace gossamer::guest
