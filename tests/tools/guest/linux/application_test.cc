// Runs applications as guests.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "tests/tools/guest/linux/python_test.h"
#include "tests/tools/guest/linux/scratch_directory.h"
#include "tests/tools/guest/linux/test_world.h"

namespace gossamer::guest {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::IsSupersetOf;
using ::testing::Optional;

TEST(ApplicationTest, AStaticProgramRunsAndWritesEachLineAtOnce) {
#ifdef STATIC_GUEST
  TestWorld world(1);
  world.StartApplication("'" STATIC_GUEST "' 'a b'");
  world.RunFor(Seconds(1));
  EXPECT_EQ(world.application_node.log, "2 a b\n");
  world.RunFor(Seconds(3600));
  EXPECT_EQ(world.application_node.log, "2 a b\n1800003600\n");
  EXPECT_THAT(world.application_node.wait_status, Optional(0));
#else
  GTEST_SKIP() << "the C library has no static form here";
#endif
}

TEST(ApplicationTest, NodeRepeatsExactly) {
  if (!ResolveCommand("node", {}).ok()) GTEST_SKIP() << "node is not in PATH";
  const ScratchDirectory directory;
  directory.Write("main.js", R"(
const net = require('net'), os = require('os');
console.log(Math.random(), require('crypto').randomUUID(), process.pid, process.memoryUsage());
const server = net.createServer((socket) => socket.pipe(socket)).listen(80, () => {
  const client = net.connect(80, 'localhost').end(os.networkInterfaces().eth0[0].address);
  client.on('data', (data) => setTimeout(() => console.log(`${data} at`, new Date()), 60000));
  client.on('close', () => server.close());
});)");
  ExpectExactRepeats("node main.js", "10.1.0.0 at 2027-01-15T08:01:00");
}

TEST(ApplicationTest, NodeRaisesSigtermAgainFromItsHandler) {
  if (!ResolveCommand("node", {}).ok()) GTEST_SKIP() << "node is not in PATH";
  TestWorld world(1);
  world.StartApplication("node -e 'console.log(1); setInterval(() => {}, 1000)'");
  world.RunFor(Seconds(1));
  world.application->Signal(SIGTERM);
  world.RunFor(Millis(10));
  EXPECT_EQ(world.application_node.log, "1\n");
  EXPECT_THAT(world.application_node.wait_status, Optional(SIGTERM));
}

TEST_F(PythonTest, ThreadsRepeatExactly) {
  ExpectExactRepeats(Script(R"(
import random, threading
def work():
    time.sleep(random.random())
    os.write(1, f"{threading.get_native_id()} {hash('a')} {id(object())} {time.time()}\n".encode())
print("machine", os.getpid(), os.cpu_count(), gethostname(), sorted(os.listdir("/sys")))
for _ in range(20): threading.Thread(target=work).start()
)"),
                     "machine 100 1 guest ['devices']");
}

TEST_F(PythonTest, ChangesOfFilesStayInTheGuest) {
  directory_.Write("kept", "host");
  directory_.Write("removed", "");
  directory_.Write("unread", "");
  Run(R"(
with open("kept", "a") as file: file.write(" guest")
os.rename("kept", "moved")
os.remove("removed")
os.mkdir("new")
print(open("moved").read(), os.listdir("."), os.path.exists("removed"))
)");
  EXPECT_EQ(result_.log, "host guest ['main.py', 'moved', 'new', 'unread'] False\n");
  EXPECT_EQ(std::filesystem::file_size("kept"), 4);
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator("."), {}), 4);

  const std::vector<std::string> read = world_.application->HostFilesRead();
  EXPECT_THAT(read, AllOf(Contains(std::filesystem::canonical(kPython).string()),
                          Contains(HasSubstr("/libc")), Contains(EndsWith("/kept"))));
  const uint64_t hash = HashHostFiles(read);
  directory_.Write("unread", "other");
  EXPECT_EQ(HashHostFiles(read), hash);
  directory_.Write("kept", "other");
  EXPECT_NE(HashHostFiles(read), hash);
}

TEST_F(PythonTest, NamesAreResolvedAtEachLookup) {
  world_.names = {{"valkey", {0x0a000001, 0x0a000002}}, {"down", {}}};
  Run(R"(
def addresses(name): return sorted({one[4][0] for one in getaddrinfo(name, 1)})
for name in "Valkey", "localhost", "down", "db.example": attempt(addresses, name)
time.sleep(2)
attempt(addresses, "valkey")
)",
      Seconds(1));
  world_.names[0].ips = {0x0a000007};
  world_.RunFor(Seconds(2));
  EXPECT_EQ(result_.log,
            "['10.0.0.1', '10.0.0.2'] 0.0\n['127.0.0.1'] 0.0\ngaierror 0.0\ngaierror 0.0\n"
            "['10.0.0.7'] 0.0\n");
  EXPECT_THAT(result_.events,
              AllOf(Contains("unknown db.example"), testing::Each("unknown db.example")));
}

TEST_F(PythonTest, AnyPortReachesASimulatedNodeAndTheTapSeesEachConnection) {
  world_.streams().Listen(0, [](sim::SocketPtr socket) { socket->WriteAll("hello"); });
  Run(R"(
with create_connection(("10.0.0.1", 6379)) as s: print(s.makefile().read())
attempt(create_connection, ("10.0.0.2", 6379))
attempt(create_connection, ("127.0.0.1", 5432))
)");
  EXPECT_EQ(result_.log, "hello\nECONNREFUSED 0.0\nECONNREFUSED 0.0\n");
  EXPECT_THAT(result_.events, ElementsAre("connect 10.0.0.1:6379", "open", "ended", "closed",
                                          "connect 10.0.0.2:6379", "ended", "closed",
                                          "connect 127.0.0.1:5432", "ended", "closed"));
}

TEST_F(PythonTest, TheEnvironmentMayRefuseAConnectOrLeaveArpUnanswered) {
  world_.streams().Listen(0, [](sim::SocketPtr /*socket*/) {});
  world_.routes = {{1, Route::kRefused}, {2, Route::kUnreachable}};
  Run("for port in 1, 2, 2: attempt(socket().connect, ('10.0.0.1', port))", Millis(4500));
  world_.routes.clear();
  world_.RunFor(Seconds(5));
  EXPECT_EQ(result_.log, "ECONNREFUSED 0.0\nEHOSTUNREACH 3.0\nNone 2.0\n");
}

TEST_F(PythonTest, TheHostConnectsToItsListener) {
  Run("s, peer = create_server(('', 80)).accept()\ns.send(s.recv(9) + peer[0].encode())",
      Millis(100));
  EXPECT_THAT(world_.application->ListeningPorts(), ElementsAre(80));
  EXPECT_EQ(world_.application->ConnectTo(81), nullptr);
  const sim::SocketPtr socket = world_.application->ConnectTo(80);
  socket->WriteAll("from ");
  world_.RunFor(Millis(100));
  EXPECT_EQ(socket->input(), "from 127.0.0.1");
  EXPECT_TRUE(socket->ended());
}

TEST_F(PythonTest, ItsOutputIsATerminalWithoutColors) {
  Run(R"(
print([os.isatty(fd) for fd in range(3)], os.get_terminal_size().columns)
print("\033[1;31morder\033(B\033[m \033]8;;url\033\\lost\r\n\r1%\r2%\n\r\nend\033")
)");
  EXPECT_EQ(result_.log, "[False, True, True] 200\norder lost\n1%\n2%\n\nend\n");
}

TEST_F(PythonTest, TheFilesThatItHasWrittenOutlastIt) {
  directory_.Write("old", "host ");
  Run(R"(
for name in "old", "new", "removed": open(name, "a").write(name)
os.rename("new", "moved")
os.remove("removed")
)");
  std::vector<std::string> files;
  for (const auto& [path, contents] : world_.application->WrittenFiles())
    files.push_back(path + ": " + std::string(contents));
  EXPECT_THAT(files, ElementsAre(EndsWith("/moved: new"), EndsWith("/old: host old")));
}

TEST_F(PythonTest, ASignalRunsItsHandlerOrEndsTheProgram) {
  Run("from signal import *\nsignal(SIGTERM, lambda *_: print(signal(SIGTERM, SIG_DFL) and "
      "'bye'))\n"
      "time.sleep(999)");
  for (int i = 0; i < 2; ++i) {
    world_.application->Signal(SIGTERM);
    world_.RunFor(Millis(1));
  }
  EXPECT_EQ(result_.log, "bye\n");
  EXPECT_THAT(result_.wait_status, Optional(SIGTERM));
}

TEST_F(PythonTest, ItTakesNoPortOfTheNodeBesideIt) {
  world_.Start(0, TEST_GUEST, {"receive"});
  world_.StartApplication(Script("create_server(SERVER).close()\nprint('listened')"), 0);
  world_.RunFor(Seconds(1));
  world_.Start(1, TEST_GUEST, {"send"});
  world_.RunFor(Seconds(5));
  EXPECT_EQ(result_.log, "listened\n");
  EXPECT_THAT(world_.nodes[1].log, HasSubstr("received 5000000"));
  EXPECT_THAT(result_.events, IsEmpty());
}

TEST_F(PythonTest, WithoutOptionsAPartitionEndsAConnectionAfterFifteenMinutes) {
  RunInPartition("", "s.send(b'x')\nattempt(s.recv, 1)");
  EXPECT_THAT(result_.log, testing::StartsWith("ETIMEDOUT 924."));
}

TEST_F(PythonTest, TheUserTimeoutEndsRetransmissionsAndConnects) {
  RunInPartition("s.setsockopt(IPPROTO_TCP, TCP_USER_TIMEOUT, 5000)", R"(
s.send(b"x")
attempt(s.recv, 1)
s = socket()
s.setsockopt(IPPROTO_TCP, TCP_USER_TIMEOUT, 2500)
attempt(s.connect, SERVER)
)");
  EXPECT_EQ(result_.log, "ETIMEDOUT 5.2\nETIMEDOUT 2.5\n");
}

TEST_F(PythonTest, TheUserTimeoutReplacesTheNumberOfKeepaliveProbes) {
  RunInPartition(R"(s.setsockopt(SOL_SOCKET, SO_KEEPALIVE, 1)
for option in (TCP_KEEPIDLE, 10), (TCP_KEEPINTVL, 4), (TCP_KEEPCNT, 1), (TCP_USER_TIMEOUT, 20000):
    s.setsockopt(IPPROTO_TCP, *option))",
                 "attempt(s.recv, 1)");
  EXPECT_EQ(result_.log, "ETIMEDOUT 20.0\n");
}

TEST_F(PythonTest, CloseLingersForUnacknowledgedData) {
  RunInPartition("s.setsockopt(SOL_SOCKET, SO_LINGER, bytes([1, 0, 0, 0, 3, 0, 0, 0]))",
                 "s.send(b'x')\nattempt(s.close)");
  EXPECT_EQ(result_.log, "None 3.0\n");
}

TEST_F(PythonTest, ABlockedReadKeepsItsFileWhenTheDescriptorIsReused) {
  Run(R"(
import threading
old, writer = os.pipe()
threading.Thread(target=attempt, args=(os.read, old, 9)).start()
time.sleep(1)
new = os.pipe()
os.dup2(new[0], old)
os.write(new[1], b"new")
time.sleep(1)
os.write(writer, b"old")
)");
  EXPECT_EQ(result_.log, "b'old' 2.0\n");
}

TEST_F(PythonTest, ProgramsThatDescribeTheHostAreMissing) {
  Run(R"(
import subprocess
attempt(subprocess.run, ["git"])
print(os.system("ldconfig -p 2>/dev/null") >> 8)
socket().setsockopt(SOL_SOCKET, SO_RCVBUF, 1)
socket(AF_INET, SOCK_DGRAM).sendto(b"x", ("10.0.0.1", 8125))
)");
  EXPECT_EQ(result_.log, "ENOENT 0.0\n127\n");
  EXPECT_THAT(result_.events,
              IsSupersetOf({"ignored subprocess git", "ignored subprocess ldconfig",
                            "ignored setsockopt with SO_RCVBUF", "ignored UDP to 10.0.0.1:8125"}));
}

TEST_F(PythonTest, ACrashEndsWithItsSignal) {
  Run("os.abort()");
  EXPECT_THAT(result_.wait_status, Optional(SIGABRT));
}

}  // namespace

}  // namespace gossamer::guest
