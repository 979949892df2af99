#include "sim/audit/remedy/checks.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/audit/observe/node_files.h"
#include "sim/text/escape.h"

namespace gossamer::sim::audit {
namespace {

class CheckWriter {
 public:
  CheckWriter(const ObservedCluster& cluster, const Nodes& nodes)
      : cluster_(cluster), nodes_(nodes) {}

  // The reply of each node has one matching line.
  Block Each(const char* claim, const char* command, const std::string& pattern) const {
    return Counting(claim, Piped(QueryEach(cluster_, nodes_, command), {"grep -c " + pattern}));
  }

  // Each matching text occurs once per node.
  Block Same(const char* claim, const char* command, const std::string& pattern,
             Filters filters = {}) const {
    return Counting(claim,
                    Piped(QueryEach(cluster_, nodes_, command, filters),
                          {"grep -oE " + pattern, "sort | uniq -c | awk '{print $1}' | uniq"}));
  }

  Block OwnFile(const std::string& file, const char* command, Filters filters) const {
    std::vector<Nodes> groups = NodesByMachine(cluster_);
    std::erase_if(groups, [this](const Nodes& group) {
      return !std::ranges::binary_search(nodes_, group.front());
    });
    return Counting("the nodes of a host, unless they have separate volumes, do not share " + file,
                    Piped(QueryDistinct(cluster_, groups, command, filters), {"grep -c ."}));
  }

  Block OwnDataFile(const char* file, const std::string& directives) const {
    return OwnFile(file, "config get '*'",
                   {"paste - -", "grep -wE '^(dir|" + directives + ")'", "sort | cksum"});
  }

  Block Compare(const char* claim) const {
    Script commands;
    Nodes by_shard = nodes_;
    const auto shard_of = [this](size_t node) {
      return cluster_.nodes[node].primary.value_or(node);
    };
    // A primary comes last, so that writes in between do not put its replicas ahead.
    std::ranges::stable_sort(by_shard, {}, [&](size_t node) {
      return std::pair(shard_of(node), shard_of(node) == node);
    });
    for (const size_t node : by_shard) {
      const std::string role =
          shard_of(node) == node ? "" : ", replica of " + cluster_.nodes[shard_of(node)].label;
      commands.push_back("echo " + ShellWord("== " + cluster_.nodes[node].label + role));
      const Script one =
          QueryEach(cluster_, {node}, "info", {"grep -E '^(master_repl_offset|db[0-9]+):'"});
      commands.insert(commands.end(), one.begin(), one.end());
    }
    return {Block::Kind::kCheck, absl::StrCat("Check that ", claim), commands};
  }

  // Writes between the two commands rule out an exact answer.
  Block SameKeyCount() const {
    Script commands;
    for (const size_t node : nodes_) {
      commands.push_back(R"(echo "$()" + CommandOn(cluster_, node, "dbsize") + ")\" \\");
      commands.push_back(R"(  "$()" + CommandOn(cluster_, *cluster_.nodes[node].primary, "dbsize") +
                         ")\"");
    }
    return {Block::Kind::kCheck,
            "Check that each replica has the keys of its primary. The two numbers of a line must "
            "be equal, apart from current writes",
            commands};
  }

  Block KeysInOwnSlots() const {
    std::string text =
        "Check that no slot is open, or has keys on a second primary, which can take minutes." +
        ClusterCommandCaveat(cluster_);
    text.pop_back();
    return {Block::Kind::kCheck,
            text,
            {ClusterCommand(cluster_, "check") + " \\",
             "  --cluster-search-multiple-owners >/dev/null && echo ok"},
            "ok"};
  }

  // No command of a server shows its files.
  Block NoIncludedDefinitions() const {
    std::set<std::string> paths;
    for (const size_t node : nodes_)
      paths.insert(ShellWord(PathOf(NodeFile::kConfiguration, cluster_.nodes[node]).value_or("")));
    const std::string claim =
        "Check that no included file or command line defines a user or loads a module, or the node "
        "will not start again. ";
    if (paths.contains(ShellWord(""))) {
      return {Block::Kind::kCheck, claim + "Look for include lines in these files",
              Piped(QueryEach(cluster_, nodes_, "info server"), {"grep ^config_file: | sort -u"})};
    }
    return {Block::Kind::kCheck, claim + "On each host, this lists the included files",
            ForLoop("file", {paths.begin(), paths.end()},
                    {R"(sed -n '/^[[:space:]]*include/p' "$file")"})};
  }

  // One node stands for all, since their users and logins are compared too.
  Block ReplicationLogin() const {
    const auto on_node = [this](const char* command) {
      return CommandOn(cluster_, nodes_.front(), command);
    };
    const ServerVersion& version = cluster_.nodes[nodes_.front()].traits.version;
    const bool has_dry_run = !version.IsRedisBefore(700);
    Script commands = {"(u=$(" + on_node("config get masteruser | sed 1d)"),
                       " p=$(" + on_node("config get masterauth | sed 1d)")};
    if (has_dry_run) commands.push_back(" " + on_node(R"(acl dryrun "${u:-default}" psync 0 0)"));
    commands.emplace_back(R"( unset VALKEYCLI_AUTH REDISCLI_AUTH)");
    commands.emplace_back(R"( [ -z "$p" ] || export REDISCLI_AUTH="$p")");
    // A node without a password replies to PING after a failed login too.
    commands.push_back(" " + AnonymousCommandOn(cluster_, nodes_.front(),
                                                R"(${u:+--user} ${u:+"$u"} ping 2>&1 | sed q))"));
    return {Block::Kind::kCheck,
            absl::StrCat("Check that a replica can log in with its primaryauth",
                         has_dry_run ? ", and may sync" : ""),
            Piped(std::move(commands), {"grep -cxE 'OK|PONG'"}), has_dry_run ? "2" : "1"};
  }

 private:
  Block Counting(const std::string& claim, Script commands) const {
    return {Block::Kind::kCheck, "Check that " + claim, std::move(commands),
            absl::StrCat(nodes_.size())};
  }

  const ObservedCluster& cluster_;
  const Nodes& nodes_;
};

}  // namespace

Block CheckBlock(const ObservedCluster& cluster, Check check, const Nodes& nodes) {
  const CheckWriter write(cluster, nodes);
  switch (check) {
    case Check::kInSync:
      return write.Each("the replicas are in sync", "info replication", "master_link_status:up");
    case Check::kSameKeyCount:
      return write.SameKeyCount();
    case Check::kIsEmpty:
      return write.Each("each idle node is empty", "dbsize", "-x 0");
    case Check::kHasKeys:
      return write.Each("each replica to be promoted has keys", "dbsize", "'^[1-9]'");
    case Check::kPrimaryHasData:
      return write.Compare("no replica has more keys or a higher offset than its primary");
    case Check::kNewestReplica:
      return write.Compare(
          "no other replica of the shard has more keys or a higher offset; otherwise promote that "
          "one");
    case Check::kKeysInOwnSlots:
      return write.KeysInOwnSlots();
    case Check::kSameSoftware:
      return write.Same("the nodes have the same version and modules", "info",
                        "'^(redis|valkey)_version:[0-9]+.[0-9]+|^module:[^,]*'");
    case Check::kSameFunctions:
      return write.Same("the nodes have as many functions", "info memory",
                        "'^number_of_functions:[0-9]+'");
    case Check::kSameUsers:
      // Redis 7.0 lists the rules of a user in no fixed order.
      return write.Same("the nodes have the same ACL users", "acl list", "'user [^ ]+ .*'",
                        {"awk '/^user/ {for (i=3; i<=NF; i++) print $1, $2, $i}'",
                         "grep -vE 'payload$|resetchannels$|alldbs$'", "sort -u"});
    case Check::kSameSettings:
      return write.Same("the nodes have the same persistence, limits and logins", "config get '*'",
                        "'^(append(o|fs)|save|max[cm]|min|mast|prot|not|.*-datab).*'",
                        {"paste - -"});
    case Check::kReplicationLogin:
      return write.ReplicationLogin();
    case Check::kDirectoryExists:
      return write.Each("the data directories exist", "config get dir", "'^/'");
    case Check::kSavesSucceed:
      return write.Each("saving works", "info persistence", "rdb_last_bgsave_status:ok");
    case Check::kOwnSnapshot:
      return write.OwnDataFile("a snapshot file", "dbfilename");
    case Check::kOwnAppendOnlyFiles:
      return write.OwnDataFile("append-only files", "append.*name");
    case Check::kNoIncludedDefinitions:
      return write.NoIncludedDefinitions();
    case Check::kOwnConfiguration:
      break;
  }
  return write.OwnFile("a configuration file", "info server", {"grep config_file:/"});
}

}  // namespace gossamer::sim::audit
