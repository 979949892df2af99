// Resolves command lines in a directory whose bin/guest is a program.
#include "tools/guest/linux/host/command.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/tools/guest/linux/scratch_directory.h"

namespace gossamer::guest {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

class CommandTest : public testing::Test {
 protected:
  CommandTest() {
    std::filesystem::create_directory("bin");
    std::filesystem::create_symlink(TEST_GUEST, "bin/guest");
  }

  absl::StatusOr<Executable> Resolve(const std::string& command) const {
    const std::string variables[] = {"PATH=" + directory_.path() + "/bin:/usr/bin:/bin",
                                     "HOME=/home/a b", "TWO=x  y", "EMPTY="};
    return ResolveCommand(command, variables);
  }
  Executable Found(const std::string& command) const {
    const absl::StatusOr<Executable> found = Resolve(command);
    EXPECT_TRUE(found.ok()) << found.status();
    return found.value_or(Executable{});
  }
  std::string ErrorOf(const std::string& command) const {
    return std::string(Resolve(command).status().message());
  }

  const ScratchDirectory directory_;
};

TEST_F(CommandTest, AProgramInPathKeepsItsName) {
  const Executable found = Found("A=1 B=\"$A 2\" guest C=3");
  EXPECT_TRUE(std::filesystem::equivalent(found.path, TEST_GUEST));
  EXPECT_THAT(found.arguments, ElementsAre("guest", "C=3"));
  EXPECT_THAT(found.environment, AllOf(Contains("A=1"), Contains("B=1 2"), Contains("TWO=x  y")));
  EXPECT_EQ(found.directory, directory_.path());
  EXPECT_TRUE(found.is_application);
  EXPECT_FALSE(found.is_static);
}

TEST_F(CommandTest, WordsAreThoseOfAShell) {
  EXPECT_THAT(Found(R"(guest 'a $b' "c\"\d" e\ f '' ~/g '~' a#b $ )").arguments,
              ElementsAre("guest", "a $b", R"(c"\d)", "e f", "", "/home/a b/g", "~", "a#b", "$"));
  EXPECT_THAT(Found(R"(TWO=z guest $TWO "${TWO}s" $EMPTY "$EMPTY")").arguments,
              ElementsAre("guest", "x", "y", "x  ys", ""));
  EXPECT_THAT(Found("guest b*/g* 'b*' none/*").arguments,
              ElementsAre("guest", "bin/guest", "b*", "none/*"));
}

TEST_F(CommandTest, TheRestOfAShellsSyntaxIsRefused) {
  for (const std::string rest : {"| cat", "> log", "&& guest", "; guest", "&", "$(date)", "`date`",
                                 "\"$(date)\"", "${A:-b}", "$1", "# why", "\nguest", "~root"}) {
    EXPECT_THAT(ErrorOf("guest " + rest), HasSubstr("needs a shell")) << rest;
  }
  EXPECT_THAT(ErrorOf("guest $UNSET"), HasSubstr("$UNSET, which is not one of"));
  EXPECT_THAT(ErrorOf("guest 'a"), HasSubstr("lacks a closing '"));
  EXPECT_THAT(ErrorOf("A=1"), HasSubstr("names no program"));
  EXPECT_THAT(ErrorOf("LD_PRELOAD= guest"), HasSubstr("sets LD_PRELOAD"));
  EXPECT_THAT(ErrorOf("no-such-program"), HasSubstr("is not in PATH"));
}

TEST_F(CommandTest, InterpretersAreFound) {
  directory_.Write("direct", "#!" + directory_.path() + "/bin/guest -x\n");
  EXPECT_THAT(Found("./direct a").arguments,
              ElementsAre(directory_.path() + "/bin/guest", "-x", "./direct", "a"));
  directory_.Write("node_modules/.bin/tool", "#!/usr/bin/env -S guest -x -y\n");
  EXPECT_THAT(Found("tool a").arguments,
              ElementsAre("guest", "-x", "-y", "node_modules/.bin/tool", "a"));
  directory_.Write("orphan", "#!/no/such/interpreter\n");
  EXPECT_THAT(ErrorOf("./orphan"), HasSubstr("was not found"));
}

TEST_F(CommandTest, AWrapperIsFollowedToItsExec) {
  directory_.Write("wrapper", R"sh(#!/bin/sh
export NAME="$(basename "$0" 2>/dev/null)"
cd bin
exec guest first "$@"
)sh");
  const Executable found = Found("./wrapper 'a b'");
  EXPECT_THAT(found.arguments, ElementsAre("guest", "first", "a b"));
  EXPECT_THAT(found.environment, AllOf(Contains("NAME=wrapper"), Not(Contains(StartsWith("_=")))));
  EXPECT_EQ(found.directory, directory_.path() + "/bin");
}

TEST_F(CommandTest, AWrapperWithABackgroundProcessRunsAsAGuest) {
  directory_.Write("wrapper", "#!/bin/sh\n(cat /dev/null; guest producer) &\nexec guest worker\n");
  EXPECT_THAT(Found("./wrapper").arguments, ElementsAre("/bin/sh", "./wrapper"));
}

TEST_F(CommandTest, AWrapperChangesNothingOnTheHost) {
  for (const std::string script : {"touch made; exec guest", "echo > made; exec guest"})
    EXPECT_THAT(Found("sh -c '" + script + "'").arguments, ElementsAre("sh", "-c", script));
  EXPECT_THAT(Found("sh -c 'exec touch made'").arguments, ElementsAre("touch", "made"));
  EXPECT_THAT(ErrorOf("sh -c 'exit 3'"), HasSubstr("exits with code 3"));
  EXPECT_FALSE(std::filesystem::exists("made"));
}

}  // namespace

}  // namespace gossamer::guest
