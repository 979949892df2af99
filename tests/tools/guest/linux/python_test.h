// A PythonTest runs a Python script as an application.
#ifndef GOSSAMER_TESTS_TOOLS_GUEST_LINUX_PYTHON_TEST_H_
#define GOSSAMER_TESTS_TOOLS_GUEST_LINUX_PYTHON_TEST_H_

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <string>

#include "tests/tools/guest/linux/scratch_directory.h"
#include "tests/tools/guest/linux/test_world.h"
#include "tools/guest/linux/host/core_binding.h"

namespace gossamer::guest {

// With its output and its digest, in a world of its own.
inline std::string RecordOf(const std::string& command, uint64_t seed) {
  TestWorld world(1, seed);
  world.StartApplication(command);
  world.RunFor(Seconds(100));
  EXPECT_THAT(world.application_node.wait_status, testing::Optional(0))
      << world.application_node.log;
  return world.application_node.log + std::to_string(world.digest);
}

inline void ExpectExactRepeats(const std::string& command, const std::string& part_of_output) {
  const CoreBinding core;
  const std::string first = RecordOf(command, 1);
  EXPECT_THAT(first, testing::HasSubstr(part_of_output));
  EXPECT_EQ(RecordOf(command, 1), first);
  EXPECT_NE(RecordOf(command, 2), first);
}

class PythonTest : public testing::Test {
 protected:
  void SetUp() override {
    if (access(kPython, X_OK) != 0) GTEST_SKIP() << kPython << " is missing";
  }

  // Returns the command. `result` returns the value or the error of a call, and `attempt` prints
  // that with the seconds.
  std::string Script(const std::string& text) {
    directory_.Write("main.py", R"(import errno, os, sys, time
from socket import *
SERVER = "10.0.0.1", 7000
def result(call, *arguments):
    try: return call(*arguments)
    except OSError as error: return errno.errorcode.get(error.errno, type(error).__name__)
def attempt(call, *arguments):
    began = time.time()
    print(result(call, *arguments), round(time.time() - began, 1))
)" + text);
    return std::string(kPython) + " -S main.py";
  }
  void Run(const std::string& text, Duration time = Seconds(100)) {
    world_.StartApplication(Script(text));
    world_.RunFor(time);
  }
  // Node 0 accepts `s`, and is cut off one second before the text goes on.
  void RunInPartition(const std::string& options, const std::string& text) {
    world_.Start(0, TEST_GUEST, {"receive"});
    world_.StartApplication(
        Script("s = socket()\n" + options + "\ns.connect(SERVER)\ntime.sleep(2)\n" + text), 1);
    world_.RunFor(Seconds(1));
    world_.isolated = {0};
    world_.RunFor(Seconds(2000));
  }
  // The text must not depend on time, addresses or the user.
  void ExpectOnBothKernels(const std::string& text, const std::string& expected) {
    Run(text);
    EXPECT_EQ(result_.log, expected) << failure();
    EXPECT_EQ(std::system(("PYTHONUNBUFFERED=1 " + Script(text) + " > on_linux 2>&1").c_str()), 0);
    std::ifstream file("on_linux");
    EXPECT_EQ(std::string(std::istreambuf_iterator<char>(file), {}), expected);
  }
  std::string failure() const { return result_.failure.value_or(Failure{}).text; }

  static constexpr char kPython[] = "/usr/bin/python3";
  const CoreBinding core_;
  const ScratchDirectory directory_;
  TestWorld world_{2};
  const TestWorld::Node& result_ = world_.application_node;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TESTS_TOOLS_GUEST_LINUX_PYTHON_TEST_H_
