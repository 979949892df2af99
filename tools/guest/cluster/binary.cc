#include "tools/guest/cluster/binary.h"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <utility>

#include "core/base/sha.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/config/directives.h"
#include "sim/scenario/types/releases.h"
#include "tools/guest/linux/shim/channel.h"
#include "tools/guest/server/changed_lines.h"
#include "tools/guest/server/known_bugs.h"

namespace gossamer::guest {
namespace {

// A linker may store a string as the end of a longer one.
std::string ConstantsIn(std::string_view bytes) {
  std::string constants;
  size_t length = 0;
  for (size_t i = 0; i < bytes.size(); ++i) {
    const char c = bytes[i];
    if (c == '\0' && length > 1) constants.append(bytes.substr(i - length, length + 1));
    const bool of_name = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
    length = of_name ? length + 1 : 0;
  }
  return constants;
}

absl::StatusOr<Binary> LoadBinary(const real::Program& program) {
  if (!program.ours() && program.major < 7) {
    return absl::InvalidArgumentError(program.Text() + " is too old; expected 7.0 or later");
  }
  const absl::StatusOr<Executable> executable = FindExecutable(program.path);
  if (!executable.ok()) return executable.status();
  const bool is_loader =
      std::filesystem::path(executable->path).filename().string().starts_with("ld-");
  const std::string file = is_loader ? executable->arguments.back() : executable->path;
  std::ostringstream bytes;
  if (!(bytes << std::ifstream(file, std::ios::binary).rdbuf())) {
    return absl::InvalidArgumentError("cannot read " + file);
  }
  return Binary{program, *executable, file, ConstantsIn(bytes.str()), Sha256Text(bytes.str())};
}

}  // namespace

bool Binary::Knows(std::string_view constant) const {
  return program.ours() || constants.find(std::string(constant) + '\0') != std::string::npos;
}

std::optional<std::string> Binary::NameOf(const std::string& directive) const {
  // The directives of a module begin with its name and a dot.
  if (directive.find('.') != std::string::npos || Knows(directive)) return directive;
  for (const server::DirectiveAlias& other : server::DirectiveAliases()) {
    if (other.name == directive && Knows(other.alias)) return std::string(other.alias);
  }
  return std::nullopt;
}

std::string Binary::NearestRules() const {
  return std::string(program.ours() ? "gossamer" : program.NearestRules());
}

std::string Binary::Text() const {
  return program.Text() + " (sha256 " + sha256.substr(0, 12) + ")";
}

absl::StatusOr<BinarySet> BinarySet::Load(const std::string& argument) {
  BinarySet set;
  for (const std::string_view entry : SplitWords(argument, ",")) {
    if (absl::Status status = set.AddEntry(entry); !status.ok()) return status;
  }
  if (!set.by_shard_.empty()) return set;
  return absl::InvalidArgumentError(
      "no program for the start; expected PROGRAM or PROGRAM,RULES=PROGRAM");
}

absl::Status BinarySet::AddEntry(std::string_view entry) {
  const size_t equals = entry.find('=');
  const bool has_rules = equals < entry.find('/');
  const auto programs = real::FindPrograms(has_rules ? entry.substr(equals + 1) : entry);
  if (!programs.ok()) return programs.status();
  if (entry.starts_with("sentinel=")) {
    absl::StatusOr<Binary> binary = LoadBinary(programs->front());
    if (binary.ok()) sentinel_ = *binary;
    return binary.status();
  }
  for (const real::Program& program : real::WithReplicas(*programs)) {
    if (Find(program.path) != nullptr) continue;
    absl::StatusOr<Binary> binary = LoadBinary(program);
    if (!binary.ok()) return binary.status();
    all_.push_back(*std::move(binary));
  }
  if (!has_rules) {
    by_shard_.push_back(programs->front());
    return absl::OkStatus();
  }
  const auto rules = sim::ParseRules(entry.substr(0, equals));
  if (!rules.ok()) return absl::InvalidArgumentError(rules.error().message);
  const bool is_new = paths_by_rules_.emplace(rules.value().rules, programs->front().path).second;
  if (is_new && programs->front().replicas == nullptr) return absl::OkStatus();
  return absl::InvalidArgumentError("two programs for the rules " + rules.value().rules +
                                    "; expected one");
}

const Binary* BinarySet::Find(const std::string& path) const {
  const auto found =
      std::ranges::find_if(all_, [&](const Binary& one) { return one.program.path == path; });
  return found == all_.end() ? nullptr : &*found;
}

const Binary* BinarySet::ForRules(const std::string& rules) const {
  if (paths_by_rules_.contains(rules)) return Find(paths_by_rules_.at(rules));
  const auto found = std::ranges::find(all_, rules, &Binary::NearestRules);
  return found == all_.end() ? nullptr : &*found;
}

const Binary& BinarySet::ForNode(const sim::NodeInfo& node) const {
  return *Find(real::ProgramOfNode(by_shard_, node.shard, node.starts_as_primary).path);
}

const Binary* BinarySet::ForSentinels() const {
  if (sentinel_) return sentinel_->program.ours() ? nullptr : &*sentinel_;
  const auto found =
      std::ranges::find_if(all_, [](const Binary& one) { return !one.program.ours(); });
  return found == all_.end() ? nullptr : &*found;
}

bool BinarySet::AllKnow(std::string_view constant) const {
  return std::ranges::all_of(all_, [&](const Binary& one) { return one.Knows(constant); });
}

bool BinarySet::MayShowBug(const Binary* binary, std::string_view name) const {
  const real::KnownBug& bug = real::KnownBugNamed(name);
  const auto has_it = [&bug](const Binary& one) { return real::HasBug(one.program, bug); };
  if (binary != nullptr && bug.reach == real::KnownBug::Reach::kProcess) return has_it(*binary);
  return std::ranges::any_of(all_, has_it);
}

absl::Status BinarySet::FindChangedLines(const std::string& diff) {
  const absl::StatusOr<real::LinesByFile> lines = real::ParseDiff(diff);
  if (!lines.ok()) return lines.status();
  if (lines->empty()) return absl::OkStatus();
  for (Binary& binary : all_) {
    const absl::StatusOr<real::ProgramLines> found = real::FindInProgram(binary.file, *lines);
    if (!found.ok()) return found.status();
    const real::LinesByAddress& statements = found->by_address;
    if (statements.size() > kMostBreakpoints) {
      return absl::InvalidArgumentError(absl::StrCat(
          "its lines have ", statements.size(), " statements; the limit is ", kMostBreakpoints));
    }
    binary.changed_lines.assign(statements.begin(), statements.end());
    binary.absent_files = found->absent_files;
  }
  return absl::OkStatus();
}

}  // namespace gossamer::guest
