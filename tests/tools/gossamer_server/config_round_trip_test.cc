// What CONFIG REWRITE writes, a start reads as the same values.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/config/config_rewrite.h"
#include "core/config/server_config.h"
#include "gtest/gtest.h"
#include "tools/gossamer_server/os/local_files.h"

namespace gossamer::server {
namespace {

// Every directive takes at least two of these.
const std::vector<std::string>& CandidateValues() {
  // clang-format off
  static const std::vector<std::string> kValues = {
      "", " ", "yes", "NO", "0", "1", "-1", "7", "640", "7001", "100000", "2mb", "3GB", "10%",
      "2147483647", "9223372036854775807", "plain", "two words", "tab\there", "line\nend", "\r",
      "\"", "it's", "back\\slash", "#hash", "{title} {port}", "\xc3\xa9\x01\x7f\v",
      std::string("a\0b", 3), "60 5", "60 5 60 5 9 0", "50 99.95 1e-7", "1 2 3", "127.0.0.1", "::1",
      "* -::*", "\"-odd name\" 127.0.0.1", "normal 1mb 2kb 3", "replica 1 2 3 pubsub 4 5 6",
      "nosave now", "default", "always", "everysec", "allkeys-lru", "volatile-ttl", "KEA", "Ex",
      "debug", "warning", "json", "logfmt", "iso8601", "milliseconds", "swapdb", "relaxed",
      "absolute", "relative", "allchannels", "optional", "CN", "hostname", "unknown-endpoint",
      "best-effort", "panic", "TLSv1.2 TLSv1.3", "TLSv1.3", "confirmed", "strict",
      "prefer-forkless"};
  // clang-format on
  return kValues;
}

std::map<std::string, std::string> ValuesOf(const ServerConfig& config) {
  std::map<std::string, std::string> values;
  for (const std::string& name : DirectiveNames()) DirectiveText(name, config, &values[name]);
  return values;
}

class ConfigRoundTripTest : public testing::Test {
 protected:
  void SetUp() override { std::filesystem::create_directories(directory_); }
  void TearDown() override { std::filesystem::remove_all(directory_); }

  std::string Write(const std::string& name, const std::string& text) const {
    std::ofstream(directory_ / name) << text;
    return (directory_ / name).string();
  }
  std::string Text() const {
    std::ifstream file(directory_ / "main.conf");
    return {std::istreambuf_iterator<char>(file), {}};
  }
  ServerConfig Start() const {
    ServerConfig config;
    config.file = (directory_ / "main.conf").string();
    EXPECT_EQ(ApplyConfigFile(config.file, LocalFiles(), &config), absl::OkStatus());
    EXPECT_EQ(FinishConfig(&config), absl::OkStatus());
    return config;
  }
  // Rewrites the file, and returns the configuration of the next start.
  ServerConfig Restart(const ServerConfig& config, bool all = false) const {
    const absl::StatusOr<std::string> text = RewrittenConfigFile(LocalFiles(), config, all);
    EXPECT_EQ(text.status(), absl::OkStatus());
    Write("main.conf", text.value_or(""));
    ServerConfig restarted = Start();
    const std::map<std::string, std::string> after = ValuesOf(restarted);
    for (const auto& [name, value] : ValuesOf(config)) EXPECT_EQ(after.at(name), value) << name;
    return restarted;
  }
  // Does what CONFIG SET does, and says whether the value was accepted.
  static bool Set(const std::string& name, const std::string& value, ServerConfig* config) {
    ServerConfig next = *config;
    if (!IsSettable(name) || !SetDirective(name, value, &next).ok()) return false;
    if (!FinishConfig(&next).ok()) return false;
    *config = next;
    return true;
  }
  // Gives each directive, with some probability, a random one of the values that it accepts.
  static void SetSome(Rng* rng, ServerConfig* config) {
    const std::vector<std::string>& values = CandidateValues();
    for (const std::string& name : DirectiveNames()) {
      if (!IsSettable(name) || !rng->Chance(1, 3)) continue;
      const size_t first = rng->Below(values.size());
      bool accepted = false;
      for (size_t i = 0; i < values.size() && !accepted; ++i) {
        accepted = Set(name, values[(first + i) % values.size()], config);
      }
      EXPECT_TRUE(accepted) << name << " takes no candidate value";
    }
  }

  const std::filesystem::path directory_ =
      std::filesystem::path(testing::TempDir()) / ("round_trip_" + std::to_string(::getpid()));
};

TEST_F(ConfigRoundTripTest, EveryValueOfEveryDirective) {
  Write("main.conf", "cluster-enabled no\n");
  ServerConfig config = Start();
  std::map<std::string, std::set<std::string>> seen;
  for (const auto& [name, value] : ValuesOf(config)) seen[name].insert(value);
  for (const std::string& value : CandidateValues()) {
    SCOPED_TRACE(value);
    for (const std::string& name : DirectiveNames()) Set(name, value, &config);
    config = Restart(config);
    for (const auto& [name, text] : ValuesOf(config)) seen[name].insert(text);
  }
  // Only a cluster node takes its other value.
  Write("main.conf", "cluster-enabled yes\n");
  config = Start();
  EXPECT_TRUE(Set("sync-replication", "yes", &config));
  seen["sync-replication"].insert(ValuesOf(Restart(config)).at("sync-replication"));
  for (const auto& [name, values] : seen) {
    EXPECT_TRUE(!IsSettable(name) || values.size() > 1) << "no candidate value changes " << name;
  }
}

TEST_F(ConfigRoundTripTest, RandomValuesBesideAnIncludedFile) {
  for (uint64_t seed = 1; seed <= 12; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    const auto random_file = [&rng] {
      ServerConfig config;
      config.cluster_enabled = false;
      SetSome(&rng, &config);
      AnnounceOwnPorts(&config);
      return RewrittenConfig("", LocalFiles(), config);
    };
    const std::string include = "include " + Write("included.conf", random_file()) + "\n";
    Write("main.conf", seed % 2 == 0 ? include + random_file() : random_file() + include);
    ServerConfig config = Start();
    for (int round = 0; round < 2; ++round) {
      SetSome(&rng, &config);
      config = Restart(config, /*all=*/seed % 3 == 0);
    }
    const std::string text = Text();
    Restart(config);
    EXPECT_EQ(Text(), text);
  }
}

TEST_F(ConfigRoundTripTest, APromotedReplicaHasNoPrimary) {
  const std::string replica = "cluster-enabled no\nslaveof host 6379\n";
  for (const std::string& text : {replica, "include " + Write("included.conf", replica) + "\n"}) {
    Write("main.conf", text);
    ServerConfig config = Start();
    ASSERT_EQ(ApplyDirective({"replicaof", "no", "one"}, &config), absl::OkStatus());
    config = Restart(config);
    EXPECT_EQ(Text().find("slaveof"), std::string::npos);
    ASSERT_EQ(ApplyDirective({"replicaof", "odd \"host", "1"}, &config), absl::OkStatus());
    Restart(config);
  }
}

TEST_F(ConfigRoundTripTest, RenamedCommandsGetALineEach) {
  Write("main.conf", "include " + Write("included.conf", "rename-command KEYS \"\"\n") + "\n");
  ServerConfig config = Start();
  ASSERT_EQ(ApplyConfigText("rename-command FLUSHDB \"\"\nrename-command CONFIG 'a b'\n", "",
                            LocalFiles(), &config),
            absl::OkStatus());
  Restart(config);
  EXPECT_TRUE(
      Text().ends_with("REWRITE\nrename-command config \"a b\"\nrename-command flushdb \"\"\n"));
}

TEST_F(ConfigRoundTripTest, FilesThatRelease402731eRewroteAreRead) {
  Write("main.conf",
        "cluster-enabled no\nreplicaof \"\"\nlatency-tracking-info-percentiles \"\"\n"
        "rename-command flushall \"\" flushdb \"\"\n");
  const ServerConfig config = Start();
  EXPECT_EQ(config.replica_of, "");
  EXPECT_TRUE(config.latency_percentiles.empty());
  EXPECT_EQ(ValuesOf(config)["rename-command"], "flushall \"\" flushdb \"\"");
  Restart(config);
}

TEST_F(ConfigRoundTripTest, AFileThatWouldNotStartIsReported) {
  Write("main.conf", "port 7000\n");
  const ServerConfig config = Start();
  Write("main.conf", "port 7001\nnosuch 1\n");
  EXPECT_NE(RewrittenConfigFile(LocalFiles(), config, false)
                .status()
                .message()
                .find("main.conf:2: unknown directive"),
            std::string::npos);
}

}  // namespace
}  // namespace gossamer::server
