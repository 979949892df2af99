// ClusterArguments are the options that say which existing cluster `new` and `audit` read, how to
// connect to it, and what to use instead of what it reports.
//
// Thread safety: values.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_CLUSTER_ARGUMENTS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_CLUSTER_ARGUMENTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/scenario/layout/zones.h"
#include "tools/gossamer_sim/cli/command.h"

namespace gossamer::tool {

// The options of valkey-cli with the same names. Texts are empty if they were not given.
struct ConnectionArguments {
  std::string user;
  std::optional<std::string> password;  // never print it
  bool ask_password = false;
  bool tls = false;
  bool insecure = false;
  std::string ca_file;
  std::string ca_directory;
  std::string certificate_file;
  std::string key_file;
  std::string server_name;  // for SNI
};

struct ClusterArguments {
  // What was typed, before CheckCluster. `cluster` and `uri` may contain a password.
  struct Typed {
    std::string cluster;
    std::string uri;
    std::vector<std::string> zones;
    std::vector<std::string> hosts;
    std::vector<std::string> config;
    std::optional<std::string> rules;
    std::optional<std::string> server_version;
    std::optional<std::string> node_timeout;
    std::optional<std::string> data_size;
    std::optional<std::string> write_rate;
  };
  Typed typed;

  // At most one of `file` and `host` is set.
  std::string file;  // "-" is standard input
  std::string host;  // a name or an IP address without brackets
  uint16_t port = 0;
  ConnectionArguments connection;

  std::vector<sim::ZoneMembers> zones;
  std::vector<sim::ZoneMembers> hosts;
  std::vector<std::string> kubernetes_files;

  // These replace what the cluster reports.
  std::optional<std::string> rules;
  std::map<std::string, std::string> config;  // as Scenario::config; it includes --node-timeout
  std::optional<uint64_t> shard_bytes;
  std::optional<uint64_t> write_bytes_per_s;

  // Returns whether a cluster was named.
  bool given() const { return !file.empty() || !host.empty(); }
};

// Adds the positional CLUSTER, which is optional, and the options in the groups "The cluster" and
// "Connection". Besides long names they take -a and -u.
void AddClusterOptions(Command* command, ClusterArguments* out);

// Fills the other fields from `typed`. Throws UsageError for a value that is wrong and for an
// option that would have no effect. A missing CLUSTER is no error: see given().
void CheckCluster(ClusterArguments* arguments);

// Returns the words of a command line with every password replaced by "***": the values of -a and
// --pass, and the password in a URI. Use it on anything typed before printing or storing it.
std::vector<std::string> WithoutPasswords(std::vector<std::string> words);

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_CLUSTER_ARGUMENTS_H_
