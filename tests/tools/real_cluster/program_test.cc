#include "tools/guest/server/program.h"

#include <string>

#include "gtest/gtest.h"

namespace gossamer::real {
namespace {

TEST(Program, IsKnownByWhatItSaysOfItself) {
  const auto redis =
      ProgramOf("/usr/bin/redis-server", "Redis server v=7.0.15 sha=00000000:0 malloc=jemalloc\n");
  ASSERT_TRUE(redis.has_value());
  EXPECT_EQ(redis->Text(), "redis-server 7.0.15");
  EXPECT_EQ(redis->NearestRules(), "redis-7");
  EXPECT_EQ(redis->LogLevel(), "debug");
  EXPECT_FALSE(redis->Format().aux_fields);

  const auto valkey = ProgramOf("v", "Valkey server v=9.1.0 sha=00000000:0\n");
  ASSERT_TRUE(valkey.has_value());
  EXPECT_EQ(valkey->Text(), "valkey-server 9.1.0");
  EXPECT_EQ(valkey->NearestRules(), "valkey-9.1");
  EXPECT_TRUE(valkey->Format().availability_zone);

  const auto older = ProgramOf("v", "Valkey server v=9.0.4 sha=00000000:0\n");
  ASSERT_TRUE(older.has_value());
  EXPECT_EQ(older->NearestRules(), "valkey-9.0");
  EXPECT_TRUE(older->Format().client_ports);
  EXPECT_FALSE(older->Format().availability_zone);

  const auto ours = ProgramOf("g", "gossamer-server 0.1.0\n");
  ASSERT_TRUE(ours.has_value());
  EXPECT_TRUE(ours->ours());
  EXPECT_EQ(ours->Text(), "gossamer-server 0.1.0");

  EXPECT_FALSE(ProgramOf("ls", "ls (GNU coreutils) 9.1\n").has_value());
}

TEST(Program, IsAskedForASwitch) {
  const auto programs = FindPrograms("redis-server");
  ASSERT_TRUE(programs.ok()) << programs.status();
  EXPECT_TRUE(programs->front().HasSwitch("protected-mode"));
  EXPECT_FALSE(programs->front().HasSwitch("no-such-switch"));
}

TEST(Program, OneThatIsNotThereIsNamed) {
  EXPECT_EQ(FindPrograms("no-such-server").status().message(),
            "no program 'no-such-server', neither beside this one nor in PATH");
  const std::string error(FindPrograms("/bin/true").status().message());
  EXPECT_NE(error.find("expected redis-server, valkey-server or gossamer-server"),
            std::string::npos)
      << error;
  EXPECT_EQ(FindPrograms(",").status().message(), "no program is named");
}

}  // namespace
}  // namespace gossamer::real
