#include "core/config/server_config.h"

#include <string>

#include "absl/status/status.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/config_rewrite.h"
#include "core/config/cpu_list.h"
#include "core/config/directives.h"
#include "gtest/gtest.h"
#include "tests/source_dir.h"
#include "tools/gossamer_server/os/local_files.h"

namespace gossamer::server {
namespace {

TEST(ServerConfig, ReadsAFileOfRealDirectives) {
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText("# a comment\n\nport 7000\n  bind 127.0.0.1 -::1\nCluster-Enabled yes\n"
                            "cluster-node-timeout 5000\ndir \"/tmp/a b\"\nsave 60 1000\n"
                            "loglevel verbose\ncluster-announce-hostname 'n0.example'\n",
                            "x.conf", LocalFiles(), &config),
            absl::OkStatus());
  ASSERT_EQ(FinishConfig(&config), absl::OkStatus());
  EXPECT_EQ(config.port, 7000);
  EXPECT_EQ(config.actual_bus_port(), 17000);
  EXPECT_EQ(config.cluster.cport, 17000);
  EXPECT_EQ(config.bind, (std::vector<BindAddress>{{"127.0.0.1", false}, {"::1", true}}));
  EXPECT_EQ(config.cluster.node_timeout, Seconds(5));
  EXPECT_EQ(config.directory, "/tmp/a b");
  EXPECT_EQ(config.log_level, LogLevel::kVerbose);
  EXPECT_EQ(config.cluster.announce_hostname, "n0.example");
  std::string text;
  ASSERT_TRUE(DirectiveText("save", config, &text));
  EXPECT_EQ(text, "60 1000");
}

TEST(ServerConfig, ErrorsNameTheLineAndTheNearestWord) {
  const auto error_of = [](std::string_view text) {
    ServerConfig config;
    return std::string(ApplyConfigText(text, "x.conf", LocalFiles(), &config).message());
  };
  EXPECT_EQ(error_of("port 7000\ncluster-node-timeot 5\n"),
            "x.conf:2: unknown directive 'cluster-node-timeot', nearest is 'cluster-node-timeout'");
  EXPECT_EQ(error_of("port 70000\n"),
            "x.conf:1: port: argument must be between 0 and 65535 inclusive");
  EXPECT_EQ(error_of("\n\ndir \"a\n"), "x.conf:3: unbalanced quotes");
  EXPECT_EQ(error_of("port\n"), "x.conf:1: 'port' has a wrong number of arguments");
  EXPECT_NE(error_of("cluster-enabled maybe\n").find("'yes' or 'no'"), std::string::npos);
  EXPECT_NE(error_of("gossamer-rules valkey-7\n").find("valkey-9.1"), std::string::npos);
}

TEST(ServerConfig, AHighPortNeedsABusPort) {
  ServerConfig config;
  config.port = 60000;
  EXPECT_EQ(FinishConfig(&config).message(),
            "port 60000 leaves no room for the bus at port + 10000: set cluster-port");
  config.bus_port = 61000;
  EXPECT_EQ(FinishConfig(&config), absl::OkStatus());
  EXPECT_EQ(config.cluster.cport, 61000);
}

TEST(ServerConfig, OtherNamesAndUnits) {
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText("masterauth secret\nslave-priority 7\ncluster-slave-validity-factor 3\n"
                            "client-query-buffer-limit 2mb\n"
                            "client-output-buffer-limit normal 1gb 64mb 5 slave 2kb 1k 3\n"
                            "client-output-buffer-limit pubsub 9 8 7\nsave 60 1\nsave 9 9\n",
                            "x", LocalFiles(), &config),
            absl::OkStatus());
  EXPECT_EQ(config.primary_auth, "secret");
  EXPECT_EQ(config.replica_priority, 7);
  EXPECT_EQ(config.cluster.replica_validity_factor, 3);
  EXPECT_EQ(config.query_limit_bytes, uint64_t{2} << 20);
  std::string text;
  ASSERT_TRUE(DirectiveText("save", config, &text));
  EXPECT_EQ(text, "60 1 9 9");
  ASSERT_TRUE(DirectiveText("client-output-buffer-limit", config, &text));
  EXPECT_EQ(text, "normal 1073741824 67108864 5 slave 2048 1000 3 pubsub 9 8 7");
  ASSERT_TRUE(DirectiveText("masterauth", config, &text));
  EXPECT_EQ(text, "secret");
}

TEST(ServerConfig, EveryDirectiveTakesItsDefaultAndSaysWhyItIsNotObeyed) {
  for (const Directive& directive : Directives()) {
    const bool obeyed = directive.set != nullptr || directive.store != nullptr;
    EXPECT_EQ(directive.support == Support::kObeyed, obeyed) << directive.name;
    EXPECT_TRUE(obeyed || !directive.reason.empty()) << directive.name;
    if (directive.most_words == SIZE_MAX && obeyed) continue;
    ServerConfig config;
    EXPECT_EQ(directive.Apply({directive.Text(config)}, &config), absl::OkStatus())
        << directive.name;
    EXPECT_TRUE(config.inactive.empty()) << directive.name;
  }
  for (const OptionInfo& option : OptionInfos()) {
    EXPECT_TRUE(option.used() || FindDirective(option.name) != nullptr) << option.name;
  }
}

TEST(ServerConfig, NoDirectiveShadowsAClusterOption) {
  for (const OptionInfo& option : OptionInfos()) {
    if (!option.used() || FindDirective(option.name) == nullptr) continue;
    ServerConfig config;
    const std::string value = std::to_string(option.max);
    EXPECT_EQ(SetDirective(std::string(option.name), value, &config), absl::OkStatus());
    EXPECT_EQ(OptionText(option.name, config.cluster), value) << option.name;
  }
}

TEST(ServerConfig, WhatIsNotObeyedIsNamedOnce) {
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText("repl-disable-tcp-nodelay YES\nactiverehashing yes\nhz banana\n", "x",
                            LocalFiles(), &config),
            absl::OkStatus());
  EXPECT_EQ(
      IgnoredDirectives(config, ServerConfig()),
      std::vector<std::string>{"The directive 'repl-disable-tcp-nodelay yes' is not implemented. "
                               "Writes are sent to replicas without delay."});
  EXPECT_TRUE(IgnoredDirectives(config, config).empty());
  ASSERT_EQ(config.skipped.size(), 1U);
  EXPECT_NE(config.skipped[0].find("hz banana"), std::string::npos);
  EXPECT_NE(SetDirective("hz", "banana", &config), absl::OkStatus());
  ServerConfig strict(Origin{.valkey_defaults = true});
  EXPECT_NE(ApplyDirective({"hz", "banana"}, &strict), absl::OkStatus());
}

TEST(ServerConfig, ARelativeDirectoryCountsFromThePreviousOneOnlyAsInValkey) {
  for (const bool valkey : {false, true}) {
    ServerConfig config(Origin{valkey, "/start"});
    ASSERT_EQ(ApplyConfigText("dir ./a/\ndir b\n", "x", LocalFiles(), &config), absl::OkStatus());
    EXPECT_EQ(config.directory, valkey ? "/start/a/b" : "/start/b");
  }
}

TEST(ServerConfig, CpuListsHaveRangesAndStrides) {
  EXPECT_EQ(ReadCpuList("0-7:3,9"), (std::vector<int>{0, 3, 6, 9}));
  for (const char* wrong : {"x", "3-1", "0-7:0", "1-", "-1", "1,,2", "1024", "1:2:3"}) {
    EXPECT_EQ(ReadCpuList(wrong), std::nullopt) << wrong;
  }
}

TEST(ServerConfig, MemoryIsNumberAndUnit) {
  uint64_t bytes = 0;
  EXPECT_TRUE(ReadMemory("17", &bytes));
  EXPECT_EQ(bytes, 17u);
  EXPECT_TRUE(ReadMemory("3GB", &bytes));
  EXPECT_EQ(bytes, uint64_t{3} << 30);
  for (const char* wrong : {"", "mb", "-1", "1tb", "1 mb", "99999999999gb", "0x10"}) {
    EXPECT_FALSE(ReadMemory(wrong, &bytes)) << wrong;
  }
}

TEST(ConfigRewrite, NothingChangesNothing) {
  const std::string text =
      "# comment\n\nport 7000\n  save 60 1\nsave 900 2\ninclude /nosuch/*.conf\n"
      "client-output-buffer-limit normal 0 0 0\n";
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText(text, "x", LocalFiles(), &config), absl::OkStatus());
  ASSERT_EQ(FinishConfig(&config), absl::OkStatus());
  EXPECT_EQ(RewrittenConfig(text, LocalFiles(), config), text);
  EXPECT_EQ(RewrittenConfig("# no line end", LocalFiles(), config).substr(0, 14),
            "# no line end\n");
}

TEST(ConfigRewrite, ChangedOnesAreReplacedOnceAndTheRestIsAppendedOnce) {
  const std::string text = "save 60 1\nport 7000\nsave 900 2\nmasterauth a\n";
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText(text, "x", LocalFiles(), &config), absl::OkStatus());
  ASSERT_EQ(FinishConfig(&config), absl::OkStatus());
  config.save_points.clear();
  config.primary_auth = "q\"uo te\x01";
  config.cluster.node_timeout = Millis(1234);
  const std::string once = RewrittenConfig(text, LocalFiles(), config);
  EXPECT_EQ(once,
            "save \"\"\nport 7000\nmasterauth \"q\\\"uo te\\x01\"\n"
            "# Generated by CONFIG REWRITE\ncluster-node-timeout 1234\n");
  EXPECT_EQ(RewrittenConfig(once, LocalFiles(), config), once);
  ServerConfig again;
  ASSERT_EQ(ApplyConfigText(once, "x", LocalFiles(), &again), absl::OkStatus());
  EXPECT_EQ(again.primary_auth, config.primary_auth);
}

TEST(ServerConfig, StockFilesOfEveryReleaseAreTaken) {
  for (const char* name : {"redis-3", "valkey-8.1", "valkey-9.1"}) {
    const std::string path =
        std::string(GOSSAMER_SOURCE_DIR "/tests/tools/gossamer_server/conf/") + name + ".conf";
    ServerConfig config;
    EXPECT_EQ(ApplyConfigFile(path, LocalFiles(), &config), absl::OkStatus());
    EXPECT_EQ(FinishConfig(&config), absl::OkStatus());
    EXPECT_EQ(config.skipped, std::vector<std::string>()) << name;
    EXPECT_EQ(config.log_file, "") << name;
  }
}

// The files named "all" have every directive of that server, with its default.
TEST(ServerConfig, FilesOfTheCurrentReleasesAreTaken) {
  for (const std::string name :
       {"valkey-9.2", "valkey-9.2-all", "redis-8.10", "redis-8.12", "redis-8.12-all"}) {
    const std::string path =
        GOSSAMER_SOURCE_DIR "/tests/tools/gossamer_server/conf/" + name + ".conf";
    ServerConfig config(Origin{.valkey_defaults = true});
    EXPECT_EQ(ApplyConfigFile(path, LocalFiles(), &config), absl::OkStatus());
    EXPECT_EQ(FinishConfig(&config), absl::OkStatus());
    if (!name.starts_with("valkey")) continue;
    EXPECT_EQ(IgnoredDirectives(config, ServerConfig()), std::vector<std::string>()) << name;
  }
}

TEST(ServerConfig, WhatWouldDropAProtectionOrDataIsRefused) {
  for (const char* text :
       {"preload-file rdb:/backup.rdb\n", "cluster-bus-port-protected-mode yes\n",
        "tls-expected-peer-name 10.0.0.1\n", "tls-expected-peer-name \" \"\n",
        "aclfile users.acl\nrole r +get\n", "cluster-announce-ip 10.0.0.1:6380\n"}) {
    ServerConfig config;
    absl::Status read = ApplyConfigText(text, "x", LocalFiles(), &config);
    read.Update(FinishConfig(&config));
    EXPECT_NE(read, absl::OkStatus()) << text;
  }
  ServerConfig config;
  EXPECT_EQ(ApplyConfigText("cluster-bus-port-protected-mode yes\ntls-cluster yes\ntls-port 7000\n"
                            "cluster-announce-ip fe80::1%eth0\n",
                            "x", LocalFiles(), &config),
            absl::OkStatus());
  EXPECT_EQ(FinishConfig(&config), absl::OkStatus());
}

TEST(ServerConfig, ValuesOfTheCurrentReleases) {
  const auto shown = [](const std::string& name, const std::string& value) {
    ServerConfig config;
    std::string text = "refused";
    if (SetDirective(name, value, &config).ok()) DirectiveText(name, config, &text);
    return text;
  };
  EXPECT_EQ(shown("commandlog-reply-larger-than", "10mb"), "10485760");
  EXPECT_EQ(shown("commandlog-request-larger-than", "-1"), "-1");
  EXPECT_EQ(shown("commandlog-request-larger-than", "-2"), "refused");
  EXPECT_EQ(shown("commandlog-request-larger-than", "9223372036854775808"), "refused");
  EXPECT_EQ(shown("notify-keyspace-events", "KEAn"), "AnKE");
  EXPECT_EQ(shown("maxmemory-scripts", "5%"), "5%");
  EXPECT_EQ(shown("maxmemory-policy", "allkeys-lrm"), "allkeys-lrm");
  EXPECT_EQ(shown("cluster-slot-stats-enabled", "cpu net"), "yes");
  EXPECT_EQ(shown("repl-compression", "3"), "zstd");
}

TEST(ServerConfig, SubnetsMatchByPrefix) {
  const Subnets subnets =
      Subnets::Read("10.0.0.0/9,192.0.2.7\t2001:db8::/33 ::ffff:172.16.0.0/108").value();
  for (const char* inside : {"10.127.255.255:1", "192.0.2.7:1", "[2001:db8:7fff::1]:1",
                             "172.31.0.1:1", "[::ffff:10.0.0.1]:1"}) {
    EXPECT_TRUE(subnets.Contain(inside)) << inside;
  }
  for (const char* outside : {"10.128.0.0:1", "192.0.2.6:1", "[2001:db8:8000::]:1", "172.32.0.1:1",
                              "[a00::]:1", "/run/socket:0", "[", ""}) {
    EXPECT_FALSE(subnets.Contain(outside)) << outside;
  }
  EXPECT_FALSE(Subnets::Read("::/0").value().Contain("10.0.0.1:1"));
  for (const char* bad : {"10.0.0.0/33", "::/129", "10.0.0.0/", "10.0.0.0/-1", "/8", "host"}) {
    EXPECT_FALSE(Subnets::Read(bad).ok()) << bad;
  }
}

TEST(ServerConfig, TheArrayDirectivesOfRedisWarnUnlessTheyHaveTheirStockValues) {
  ServerConfig config(Origin{.valkey_defaults = true});
  ASSERT_EQ(ApplyConfigText("array-slice-size 4096\narray-sparse-kmax 10\narray-sparse-kmin 5\n",
                            "x", LocalFiles(), &config),
            absl::OkStatus());
  EXPECT_TRUE(IgnoredDirectives(config, ServerConfig()).empty());
  ASSERT_EQ(ApplyDirective({"array-slice-size", "256"}, &config), absl::OkStatus());
  EXPECT_EQ(IgnoredDirectives(config, ServerConfig()).size(), 1);
}

TEST(ServerConfig, APrimaryIsNamedOutsideAClusterOnly) {
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText("port 7911\nreplicaof 10.0.0.1 6379\n", "x", LocalFiles(), &config),
            absl::OkStatus());
  EXPECT_NE(FinishConfig(&config), absl::OkStatus());
  ASSERT_EQ(ApplyConfigText("cluster-enabled no\n", "x", LocalFiles(), &config), absl::OkStatus());
  EXPECT_EQ(FinishConfig(&config), absl::OkStatus());
}

TEST(ServerConfig, WhatIsAnnouncedIsNotTheOwnPort) {
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText("port 7911\ncluster-announce-port 6379\n"
                            "cluster-announce-bus-port 16379\ncluster-announce-ip some-host_1\n",
                            "x", LocalFiles(), &config),
            absl::OkStatus());
  ASSERT_EQ(FinishConfig(&config), absl::OkStatus());
  EXPECT_EQ(config.cluster.port, 6379);
  EXPECT_EQ(config.cluster.cport, 16379);
  EXPECT_EQ(config.cluster.announce_ip, "some-host_1");
}

TEST(ServerConfig, RightsAreEnforcedOrRefused) {
  const auto error_of = [](std::string_view text) {
    ServerConfig config;
    return std::string(ApplyConfigText(text, "x", LocalFiles(), &config).message());
  };
  for (const char* refused : {"user a\nuser a\n", "user a +nosuch\n", "user a (+get\n",
                              "tls-port 65536\n", "tls-auth-clients maybe\n"}) {
    EXPECT_NE(error_of(refused), "") << refused;
  }
  EXPECT_EQ(error_of("user default on nopass sanitize-payload ~* &* +@all\naclfile \"\"\n"), "");
  ServerConfig config;
  ASSERT_EQ(ApplyConfigText("user default on >pw ~* &* +@all\nrename-command CONFIG \"\"\n"
                            "rename-command shutdown End\nrename-command end Bye\n",
                            "x", LocalFiles(), &config),
            absl::OkStatus());
  EXPECT_EQ(config.users["default"].at(1), ">pw");
  EXPECT_EQ(config.renamed_commands["config"], "");
  EXPECT_EQ(config.renamed_commands["shutdown"], "bye");
}

TEST(ServerConfig, EveryDirectiveCanBeShown) {
  const ServerConfig config;
  for (const std::string& name : DirectiveNames()) {
    std::string text;
    EXPECT_TRUE(DirectiveText(name, config, &text)) << name;
  }
}

}  // namespace
}  // namespace gossamer::server
