#include "core/commands/table/command_table.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <ranges>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/strings.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

uint64_t HashOf(std::string_view name) {
  // The two cases of a letter differ only in this bit.
  constexpr uint8_t kCaseBit = 0x20;
  constexpr size_t kHashedBytes = 16;
  uint64_t bits = name.size();
  for (const char c : name.substr(0, kHashedBytes)) {
    bits = std::rotl(bits, 5) ^ static_cast<uint8_t>(c | kCaseBit);
  }
  return FoldMultiply(bits, 0x9e3779b97f4a7c15u);
}

bool Equal(std::string_view any_case, std::string_view lower) {
  if (any_case.size() != lower.size()) return false;
  for (size_t i = 0; i < lower.size(); ++i) {
    const char c = any_case[i];
    if ((c >= 'A' && c <= 'Z' ? static_cast<char>(c + ('a' - 'A')) : c) != lower[i]) return false;
  }
  return true;
}

std::string SubcommandName(const Command& container, std::string_view name) {
  return std::string(container.name) + "|" + Lower(name);
}

const Command* RowNamed(const std::vector<Command>& rows, std::string_view name) {
  const auto found = std::ranges::lower_bound(rows, name, {}, &Command::name);
  return found != rows.end() && found->name == name ? &*found : nullptr;
}

std::vector<Command> MakeRows() {
  std::vector<Command> rows;
  for (const auto& family :
       {BitmapCommands(),      SortCommands(),        BlockingCommands(),    ClientCommands(),
        ClusterCommands(),     HashCommands(),        ListCommands(),        SetCommands(),
        CommandCommands(),     ConnectionCommands(),  DiagnosisCommands(),   DumpCommands(),
        ExpiryCommands(),      KeyCommands(),         PubsubCommands(),      ScanCommands(),
        ScriptCommands(),      ServerCommands(),      SortedSetCommands(),   SortedRangeCommands(),
        SortedUnionCommands(), StreamCommands(),      StringCommands(),      TransactionCommands(),
        GeoCommands(),         HyperLogLogCommands(), TrackingCommands(),    SlotStatsCommands(),
        FunctionCommands(),    AclCommands(),         StreamGroupCommands(), StreamInfoCommands(),
        StreamReadCommands(),  HashExpiryCommands(),  MigrationCommands(),   HotKeyCommands(),
        PathHashCommands()}) {
    rows.insert(rows.end(), family.begin(), family.end());
  }
  std::sort(rows.begin(), rows.end(),
            [](const Command& a, const Command& b) { return a.name < b.name; });
  for (Command& row : rows) {
    // Every container has HELP.
    row.container = !IsSubcommand(row) && RowNamed(rows, SubcommandName(row, "help")) != nullptr;
    row.number = static_cast<uint16_t>(&row - rows.data());
  }
  return rows;
}

// It is never destroyed, as other threads may still run commands while the process exits.
const std::vector<Command>& AllRows() {
  static const auto* const kRows = new std::vector<Command>(MakeRows());
  return *kRows;
}

std::vector<Command> MakeRedisRows() {
  std::vector<Command> rows;
  for (const RedisWrite& write : std::array{RedisWrites(), SetExpiryWrites()} | std::views::join) {
    const Command* const counted_as = RowNamed(AllRows(), write.counted_as);
    GOSSAMER_CHECK(counted_as != nullptr);
    Command& row = rows.emplace_back(write.row);
    row.number = counted_as->number;
    if (row.run == nullptr) row.run = counted_as->run;
  }
  std::ranges::sort(rows, {}, &Command::name);
  return rows;
}

}  // namespace

// A hash table of the names by which clients call commands.
class CommandTable::Names {
 public:
  explicit Names(const Renames& renamed) : places_(std::bit_ceil(4 * AllRows().size())) {
    new_names_.reserve(renamed.size());
    for (const Command& row : AllRows()) {
      if (IsSubcommand(row)) continue;
      const auto given = renamed.find(row.name);
      if (given == renamed.end()) {
        Add(row.name, &row);
      } else if (!given->second.empty()) {
        Add(new_names_.emplace_back(given->second), &row);
      }
    }
  }

  const Command* Find(std::string_view name) const {
    for (size_t at = HashOf(name) & (places_.size() - 1); places_[at].command != nullptr;
         at = (at + 1) & (places_.size() - 1)) {
      if (Equal(name, places_[at].name)) return places_[at].command;
    }
    return nullptr;
  }

 private:
  struct Place {
    std::string_view name;
    const Command* command = nullptr;
  };

  void Add(std::string_view name, const Command* command) {
    size_t at = HashOf(name) & (places_.size() - 1);
    while (places_[at].command != nullptr) at = (at + 1) & (places_.size() - 1);
    places_[at] = {name, command};
  }

  std::vector<std::string> new_names_;
  std::vector<Place> places_;  // by hash, with free places between them
};

CommandTable::CommandTable(const Renames& renamed) : rows_(&AllRows()) {
  static const auto kUsualNames = std::make_shared<const Names>(Renames());
  names_ = renamed.empty() ? kUsualNames : std::make_shared<const Names>(renamed);
}

const Command* CommandTable::Find(std::string_view name) const { return names_->Find(name); }

const Command* CommandTable::FindRow(std::string_view name) const { return RowNamed(*rows_, name); }

const Command* CommandTable::FindRedisWrite(std::string_view name) {
  static const auto* const kRows = new std::vector<Command>(MakeRedisRows());
  return RowNamed(*kRows, Lower(name));
}

const Command* CommandTable::FindSubcommand(const Command& container, std::string_view name) const {
  return FindRow(SubcommandName(container, name));
}

const Command* CommandTable::FindCalled(std::span<const std::string_view> words) const {
  const Command* const command = Find(words[0]);
  const bool within = command != nullptr && command->container && words.size() > 1;
  return within ? FindSubcommand(*command, words[1]) : command;
}

std::vector<const Command*> CommandTable::SubcommandsOf(const Command& container) const {
  const std::string prefix = SubcommandName(container, "");
  std::vector<const Command*> found;
  for (const Command& row : *rows_) {
    if (row.name.starts_with(prefix)) found.push_back(&row);
  }
  return found;
}

namespace {

using Words = std::span<const std::string_view>;

// Returns how many values follow an option of a command that has keys behind a keyword.
size_t ValuesOfOption(std::string_view option) {
  for (const char* name : {"auth", "block", "by", "count", "get", "store", "storedist"}) {
    if (Equal(option, name)) return 1;
  }
  return Equal(option, "auth2") || Equal(option, "group") || Equal(option, "limit") ? 2 : 0;
}

// Returns where the keys begin, or 0 if their keyword is not there. The options are read as the
// command reads them, as a value may look like the keyword.
size_t BeginOf(const Command& command, const KeySpec& spec, Words words) {
  if (spec.keyword.empty()) return static_cast<size_t>(spec.first);
  const std::string keyword = Lower(spec.keyword);
  // Options follow the words that every call has; XREAD and XREADGROUP have nothing but options.
  const size_t options = keyword == "streams" ? 1 : static_cast<size_t>(-command.arity);
  size_t begin = 0;
  for (size_t at = options; at + 1 < words.size(); at += 1 + ValuesOfOption(words[at])) {
    if (!Equal(words[at], keyword)) continue;
    begin = at + 1;
    // A range of keys ends the options. Of a single key the last mention counts.
    if (spec.last != 0) break;
  }
  return begin;
}

// Returns what a command does with a key whose flags are variable.
KeyUse VariableUse(const Command& command, Words words) {
  using enum KeyUse;
  if (command.category == Category::kGeo) return kOverwrite | kUpdate;
  if (command.name == "set") {
    const auto gets = [](std::string_view word) { return Equal(word, "get"); };
    return std::any_of(words.begin() + 3, words.end(), gets) ? kReadWrite | kAccess | kUpdate
                                                             : kOverwrite | kUpdate;
  }
  size_t at = 2;
  while (at < words.size() && (Equal(words[at], "get") || Equal(words[at], "overflow"))) {
    at += Equal(words[at], "get") ? 3 : 2;
  }
  return at == words.size() ? kRead | kAccess : kReadWrite | kAccess | kUpdate;
}

bool AddCounted(const KeySpec& spec, Words words, size_t begin, std::vector<FoundKey>* positions) {
  if (begin >= words.size()) return false;
  const std::optional<int64_t> count = ParseInteger(words[begin]);
  const size_t room = (words.size() - begin - 1) / static_cast<size_t>(spec.step);
  if (!count || *count < 0 || static_cast<uint64_t>(*count) > room) return false;
  for (size_t i = 0; i < static_cast<size_t>(*count); ++i) {
    positions->push_back({begin + 1 + i * static_cast<size_t>(spec.step), spec.use});
  }
  return true;
}

bool AddRange(const KeySpec& spec, Words words, size_t begin, std::vector<FoundKey>* positions) {
  const size_t size = words.size();
  size_t last = spec.last >= 0 ? begin + static_cast<size_t>(spec.last)
                               : size - static_cast<size_t>(-spec.last);
  if (spec.limit > 1) last = begin + (last + 1 - begin) / static_cast<size_t>(spec.limit) - 1;
  // PFMERGE needs no source.
  if (spec.last < 0 && begin == size) return true;
  if (begin >= size || last >= size || last < begin) return false;
  for (size_t i = begin; i <= last; i += static_cast<size_t>(spec.step)) {
    positions->push_back({i, spec.use});
  }
  return true;
}

// The conditions of EXEC: IFEQ key value, IFNE key value, NX key and XX key.
bool AddConditions(const KeySpec& spec, Words words, std::vector<FoundKey>* positions) {
  for (size_t at = 1; at < words.size();) {
    const bool compares = Equal(words[at], "ifeq") || Equal(words[at], "ifne");
    const size_t next = at + (compares ? 3 : 2);
    if (next > words.size() || !(compares || Equal(words[at], "nx") || Equal(words[at], "xx"))) {
      positions->clear();
      return false;
    }
    positions->push_back({at + 1, spec.use});
    at = next;
  }
  return true;
}

}  // namespace

bool FindKeys(const Command& command, Words words, std::vector<FoundKey>* positions) {
  if (command.name == "exec") return AddConditions(command.keys[0], words, positions);
  size_t stored_at = 0;
  for (const KeySpec& spec : command.keys) {
    if (spec.kind == KeySpec::Kind::kNone) continue;
    if (spec.kind == KeySpec::Kind::kUnknown && spec.keyword.empty()) continue;
    const size_t begin = BeginOf(command, spec, words);
    if (begin == 0) continue;
    if (spec.keyword.starts_with("STORE")) {
      // Of STORE and STOREDIST the last one counts.
      if (begin < stored_at) continue;
      if (stored_at != 0) positions->pop_back();
      stored_at = begin;
    }
    // MIGRATE names an empty key when others follow the word KEYS.
    if (HasUse(spec.use, KeyUse::kIncomplete)) positions->pop_back();
    const bool found = spec.kind == KeySpec::Kind::kCounted
                           ? AddCounted(spec, words, begin, positions)
                           : AddRange(spec, words, begin, positions);
    if (!found) return false;
    if (HasUse(spec.use, KeyUse::kVariableFlags))
      positions->back().use = VariableUse(command, words);
  }
  return true;
}

}  // namespace gossamer
