// Runs portable_guest on the simulated kernel and on Linux, and expects the same output.
#include <gtest/gtest.h>

#include <cstdio>
#include <filesystem>
#include <string>

#include "tests/tools/guest/linux/scratch_directory.h"
#include "tests/tools/guest/linux/test_world.h"

namespace gossamer::guest {
namespace {

std::string OutputOnLinux(const std::string& mode) {
  const std::string command =
      R"sh(d=$(mktemp -d) && cd "$d" && ')sh" PORTABLE_GUEST "' " + mode + R"(; rm -r "$d")";
  FILE* const pipe = popen(command.c_str(), "r");
  if (pipe == nullptr) return "no shell";
  std::string output(4096, '\0');
  output.resize(std::fread(output.data(), 1, output.size(), pipe));
  pclose(pipe);
  return output;
}

void ExpectOfServer(const std::string& mode, const std::string& expected) {
  TestWorld world(1);
  world.Start(0, PORTABLE_GUEST, {mode});
  world.RunFor(Seconds(10));
  EXPECT_EQ(world.nodes[0].log, expected);
}

void ExpectOfApplication(const std::string& mode, const std::string& expected) {
  const ScratchDirectory directory;
  TestWorld world(1);
  world.StartApplication("'" PORTABLE_GUEST "' " + mode);
  world.RunFor(Seconds(10));
  EXPECT_EQ(world.application_node.log, expected);
  EXPECT_TRUE(std::filesystem::is_empty(directory.path()));
}

void ExpectOnBothKernels(const std::string& mode, const std::string& expected) {
  EXPECT_EQ(OutputOnLinux(mode), expected);
  ExpectOfServer(mode, expected);
  ExpectOfApplication(mode, expected);
}

TEST(PortableTest, Contents) {
  ExpectOnBothKernels("contents", R"(write 5
read at the end 0
beyond the end 1
offset of a duplicate 5
negative offset EINVAL
truncate 0
pwrite with O_APPEND 3
size 5
read if write-only EBADF
write if read-only EBADF
truncate if read-only EINVAL
lock 0
second lock EAGAIN
read if removed 5
)");
}

TEST(PortableTest, Names) {
  ExpectOnBothKernels("names", R"(exclusive EEXIST
mkdir 0
again EEXIST
link 0
again EEXIST
rename to its other name 0
size 3
rename to a directory EISDIR
rmdir ENOTEMPTY
unlink a directory EISDIR
write a directory EISDIR
read a directory EISDIR
no parent ENOENT
below a file ENOTDIR
)");
}

TEST(PortableTest, Epoll) {
  ExpectOnBothKernels("epoll", R"(modify unknown ENOENT
add twice EEXIST
empty EAGAIN
edge 1
no new edge 0
level 1
hangup 16
closed 0
zero EAGAIN
short EINVAL
counter 8
)");
}

TEST(PortableTest, Sockets) {
  ExpectOnBothKernels("sockets", R"(no connection EAGAIN
same port EADDRINUSE
unconnected ENOTCONN
no data EAGAIN
peek 1
read 3
end 0
after shutdown EPIPE
reply 1
)");
}

TEST(PortableTest, Descriptors) {
  ExpectOnBothKernels("descriptors", R"(accept EMFILE
create EMFILE
size ENOENT
still queued 31
)");
}

TEST(PortableTest, UnixSocketsAndSelect) {
  ExpectOnBothKernels("unix", R"(nothing to read 0
only writable 1
readable 100
unread 3
select a closed one EBADF
read 3
end 0
write EPIPE
no file ENOENT
bind 0
same name EADDRINUSE
no listener ECONNREFUSED
connect 0
accepted 2
)");
}

TEST(PortableTest, SymbolicLinks) {
  ExpectOnBothKernels("links", R"(symlink 0
parent of its target 3
readlink 3
no link EINVAL
no follow ELOOP
symlink to itself 0
loop ELOOP
unlink 0
target stays 0
)");
}

TEST(PortableTest, SocketOptions) {
  ExpectOnBothKernels("options", R"(close 0
peer ECONNRESET
close 0
peer 0
user timeout 1500
negative EINVAL
probes 127
too many EINVAL
keepalive 1
)");
}

TEST(PortableTest, StatesOfTcp) {
  ExpectOnBothKernels("states", R"(new 7
listener 10
open 1
peer has ended 8
both have ended 7
)");
}

TEST(PortableTest, Timers) { ExpectOnBothKernels("timers", "create 0\nset 0\nsignal 38\n"); }

TEST(PortableTest, Resets) {
  ExpectOnBothKernels("resets", R"(unread data ECONNRESET
never accepted ECONNRESET
unix 2
unix ECONNRESET
unix 0
)");
}

TEST(PortableTest, CopiesWithinTheKernel) {
  ExpectOnBothKernels("copies", R"(range 200002
offset 200003
at the end 0
overlap EINVAL
sendfile 3
size 200005
fallocate 0
received 1048576
status 0
)");
}

TEST(PortableTest, ServersAndApplicationsHaveTheSameCalls) {
  ExpectOnBothKernels("services", R"(timer 8
closes on exec 1
named pipe 0
no permission EACCES
localhost 127
unknown call ENOSYS
spawn 0
exit 1
)");
}

TEST(PortableTest, Fork) {
  ExpectOnBothKernels("fork", R"(read 1048576
exit 7
running 0
signal 9
wait ECHILD
)");
}

}  // namespace
}  // namespace gossamer::guest
