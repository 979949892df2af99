// A Program is a server program that a node of a real cluster runs, and what is known about it.
//
// Thread safety: values; FindPrograms runs each program once to ask for its version.
#ifndef GOSSAMER_TOOLS_GUEST_SERVER_PROGRAM_H_
#define GOSSAMER_TOOLS_GUEST_SERVER_PROGRAM_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer::real {

enum class ProgramKind : uint8_t { kRedis, kValkey, kGossamer };

struct Program {
  std::string path;
  ProgramKind kind = ProgramKind::kRedis;
  int major = 0;
  int minor = 0;
  std::string version;  // "7.0.15"
  // What the replicas of its shards run at the start; null: this program.
  std::shared_ptr<const Program> replicas;

  bool ours() const { return kind == ProgramKind::kGossamer; }
  std::string Text() const;  // "redis-server 7.0.15"
  // Returns the simulator's rules that come nearest; none for ours, which follows any.
  std::string_view NearestRules() const;
  NodesConfFormat Format() const;
  // Runs it to ask whether it has this directive, whose values are yes and no.
  bool HasSwitch(std::string_view directive) const;
  // Its log tells PFAIL at this level only.
  std::string_view LogLevel() const { return ours() ? "notice" : "debug"; }
};

// Returns the program that answers --version with `text`, or nothing for an unknown one.
std::optional<Program> ProgramOf(std::string_view path, std::string_view text);

// Returns the program of a node by its shard and role at the start. REQUIRES: there are programs.
const Program& ProgramOfNode(const std::vector<Program>& programs, int64_t shard, bool primary);

// Returns each of the programs, followed by that of its replicas if it has one.
std::vector<Program> WithReplicas(const std::vector<Program>& programs);

// Returns the programs that `names`, separated by commas, mean: paths, or names that are looked up
// beside this program and in PATH. "A+B" is A with replicas of B. It is an error if one cannot be
// found or is not a server of a kind known here.
absl::StatusOr<std::vector<Program>> FindPrograms(std::string_view names);

}  // namespace gossamer::real

#endif  // GOSSAMER_TOOLS_GUEST_SERVER_PROGRAM_H_
