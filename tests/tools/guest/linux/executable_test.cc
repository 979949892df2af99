#include "tools/guest/linux/host/executable.h"

#include <elf.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>

namespace gossamer::guest {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

absl::StatusOr<Executable> FindInFileWith(const std::string& bytes) {
  const std::string path = testing::TempDir() + "guest " + std::to_string(getpid());
  std::ofstream(path, std::ios::binary) << bytes;
  std::filesystem::permissions(path, std::filesystem::perms::owner_all);
  absl::StatusOr<Executable> found = FindExecutable(path);
  std::filesystem::remove(path);
  return found;
}

std::string ErrorOf(const std::string& bytes) {
  return std::string(FindInFileWith(bytes).status().message());
}

std::string ElfHeader(uint16_t machine) {
  Elf64_Ehdr header = {};
  std::string_view(ELFMAG).copy(reinterpret_cast<char*>(header.e_ident), SELFMAG);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_machine = machine;
  return {reinterpret_cast<const char*>(&header), sizeof header};
}

TEST(ExecutableTest, AScriptIsFollowedToItsProgram) {
  const auto found =
      FindInFileWith("#!/bin/sh\nexport NAME='a b'\nexec '" TEST_GUEST "' -x \"$@\"\n");
  ASSERT_TRUE(found.ok()) << found.status();
  EXPECT_TRUE(std::filesystem::equivalent(found->path, TEST_GUEST));
  EXPECT_THAT(found->arguments, ElementsAre(TEST_GUEST, "-x"));
  EXPECT_THAT(found->environment, ElementsAre("NAME=a b"));
}

TEST(ExecutableTest, TheErrorNamesTheCause) {
  EXPECT_THAT(ErrorOf("#!/bin/sh\n'" TEST_GUEST "' \"$@\"\ntrue\n"),
              HasSubstr("starts no program"));
  EXPECT_THAT(ErrorOf("port 6379\n"), HasSubstr("not a program"));
  EXPECT_THAT(ErrorOf(ElfHeader(EM_AARCH64)), HasSubstr("another architecture"));
  EXPECT_THAT(ErrorOf(ElfHeader(EM_X86_64)), HasSubstr("statically linked"));
  EXPECT_THAT(FindExecutable("/no/such/file").status().message(), HasSubstr("No such file"));
}

}  // namespace
}  // namespace gossamer::guest
