// A Binary is a server program that can run as a guest, and a BinarySet says which node runs which.
// Thread safety: values.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_BINARY_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_BINARY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/model/common/node_info.h"
#include "tools/guest/linux/host/executable.h"
#include "tools/guest/server/program.h"

namespace gossamer::guest {

struct Binary {
  // Says whether the program contains this lower-case name, as it does for its directives.
  bool Knows(std::string_view constant) const;
  // Returns the name under which it has this directive, or nothing if it certainly lacks it.
  std::optional<std::string> NameOf(const std::string& directive) const;
  std::string NearestRules() const;
  std::string Text() const;
  // Says whether its I/O threads count while they wait, which the kernel takes for computing.
  bool HasCountingIoThreads() const {
    return !program.ours() && program.major < (program.kind == real::ProgramKind::kValkey ? 9 : 8);
  }

  real::Program program;
  Executable executable;
  std::string file;       // of the server itself, behind a script and a loader
  std::string constants;  // its short strings, each with its terminator
  std::string sha256;
  // The lines of a diff that each address belongs to, sorted. See BinarySet::FindChangedLines.
  std::vector<std::pair<uint64_t, std::set<std::string>>> changed_lines = {};
  std::set<std::string> absent_files = {};  // see real::ProgramLines
};

class BinarySet {
 public:
  // `argument` is a list as real::FindPrograms takes it, which may also have entries RULES=PROGRAM.
  static absl::StatusOr<BinarySet> Load(const std::string& argument);
  // `diff` is the text of a unified diff that leads to these programs.
  absl::Status FindChangedLines(const std::string& diff);

  const std::vector<Binary>& all() const { return all_; }  // the servers
  const std::optional<Binary>& sentinel() const { return sentinel_; }
  const std::map<std::string, std::string>& paths_by_rules() const { return paths_by_rules_; }
  // Returns the binary for nodes to which the scenario gives these rules, or null.
  const Binary* ForRules(const std::string& rules) const;
  // Returns the binary for other nodes.
  const Binary& ForNode(const sim::NodeInfo& node) const;
  // Returns that of the entry sentinel=PROGRAM, or else the first that is not ours, or null.
  const Binary* ForSentinels() const;
  bool AllKnow(std::string_view constant) const;
  // Says whether that bug of the catalog can show on a node that runs `binary`, or on any if null.
  bool MayShowBug(const Binary* binary, std::string_view name) const;

 private:
  absl::Status AddEntry(std::string_view entry);
  const Binary* Find(const std::string& path) const;

  std::vector<real::Program> by_shard_;
  std::map<std::string, std::string> paths_by_rules_;
  std::vector<Binary> all_;
  std::optional<Binary> sentinel_;
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_BINARY_H_
