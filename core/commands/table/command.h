// A Command is a row of the command table: name, arity, key positions, purpose and handler.
//
// Dispatch, errors, COMMAND and HELP all read the row. Rows stand beside their functions, a file
// for each family of commands, and command_table.h gathers them. Each row has the shape that
// Valkey 9.2 shows in COMMAND; a test compares them. A row without a function is a command that
// this build knows, so that it can send clients to the right node, and does not serve.
#ifndef GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_H_
#define GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_H_

#include <array>
#include <cstdint>
#include <string_view>

namespace gossamer {

struct Call;
using CommandFunction = void (*)(Call& call);

// Each has the meaning that Valkey gives to the flag of that name in COMMAND.
enum class CommandFlag : uint32_t {
  kNoFlags = 0,
  kWrite = 1 << 0,
  kReadOnly = 1 << 1,
  kDenyOom = 1 << 2,  // refused above maxmemory
  kAdmin = 1 << 3,
  kPubsub = 1 << 4,
  kNoScript = 1 << 5,
  kBlocking = 1 << 6,
  kLoading = 1 << 7,  // allowed while a data set is loaded
  kStale = 1 << 8,    // allowed on a replica that lost its primary
  kSkipMonitor = 1 << 9,
  kSkipCommandLog = 1 << 10,
  kAsking = 1 << 11,
  kFast = 1 << 12,
  kNoAuth = 1 << 13,  // allowed before AUTH
  kAllowBusy = 1 << 14,
  kNoAsyncLoading = 1 << 15,
  kNoMulti = 1 << 16,  // not in a transaction
  kNoMandatoryKeys = 1 << 17,
  kMovableKeys = 1 << 18,  // only the arguments say where the keys stand
};
constexpr CommandFlag operator|(CommandFlag a, CommandFlag b) {
  return static_cast<CommandFlag>(static_cast<uint32_t>(a) | static_cast<uint32_t>(b));
}
constexpr CommandFlag Without(CommandFlag flags, CommandFlag others) {
  return static_cast<CommandFlag>(static_cast<uint32_t>(flags) & ~static_cast<uint32_t>(others));
}
constexpr bool HasFlag(CommandFlag flags, CommandFlag flag) {
  return (static_cast<uint32_t>(flags) & static_cast<uint32_t>(flag)) != 0;
}

// The ACL category of a command beside those that follow from its flags.
enum class Category : uint8_t {
  kNone,
  kAdministration,  // implies @dangerous
  kBitmap,
  kConnection,
  kDangerous,
  kGeo,
  kHash,
  kHyperLogLog,
  kKeyspace,
  kKeyspaceDangerous,
  kList,
  kScripting,
  kSet,
  kSort,  // lists, sets and sorted sets, and dangerous
  kSortedSet,
  kStream,
  kString,
  kTransaction,
  kPathHash,
};

// What a command does with its keys, as COMMAND GETKEYSANDFLAGS shows it.
enum class KeyUse : uint16_t {
  kRead = 1 << 0,
  kReadWrite = 1 << 1,
  kOverwrite = 1 << 2,
  kRemove = 1 << 3,
  kAccess = 1 << 4,  // returns something of the value
  kUpdate = 1 << 5,
  kInsert = 1 << 6,
  kDelete = 1 << 7,
  kNotKey = 1 << 8,  // a channel, which has a slot as keys have
  kIncomplete = 1 << 9,
  kVariableFlags = 1 << 10,
};
constexpr KeyUse operator|(KeyUse a, KeyUse b) {
  return static_cast<KeyUse>(static_cast<uint16_t>(a) | static_cast<uint16_t>(b));
}
constexpr bool HasUse(KeyUse uses, KeyUse use) {
  return (static_cast<uint16_t>(uses) & static_cast<uint16_t>(use)) != 0;
}

// A KeySpec says which words of a command are keys.
struct KeySpec {
  enum class Kind : uint8_t {
    kNone,
    kRange,    // from `first` to `last`
    kCounted,  // the key count is at `first`, and the keys follow it
    kUnknown,  // the positions need command-specific parsing
  };
  Kind kind = Kind::kNone;
  KeyUse use = KeyUse::kRead;
  int16_t first = 0;
  int16_t last = 0;  // from `first`; if negative, from the end of the words
  int16_t step = 1;
  int16_t limit = 0;  // 2: only the first half of the range is keys
  // The range starts after this keyword, which is searched for from `first` on.
  std::string_view keyword = {};
};

// One key at this position.
constexpr KeySpec KeyAt(int16_t position, KeyUse use) {
  return {KeySpec::Kind::kRange, use, position, 0, 1, 0, {}};
}
// Keys from this position to the last word, or to `last` from the end.
constexpr KeySpec KeysFrom(int16_t position, KeyUse use, int16_t step = 1, int16_t last = -1) {
  return {KeySpec::Kind::kRange, use, position, last, step, 0, {}};
}
// A key count at `position`, followed by that many keys.
constexpr KeySpec KeysCountedAt(int16_t position, KeyUse use, int16_t step = 1) {
  return {KeySpec::Kind::kCounted, use, position, 0, step, 0, {}};
}
// Keys after a keyword that is searched for from `from` on: one, or with a `limit` all of them.
constexpr KeySpec KeysAfter(std::string_view keyword, int16_t from, KeyUse use, int16_t last = 0,
                            int16_t limit = 0) {
  return {KeySpec::Kind::kRange, use, from, last, 1, limit, keyword};
}
constexpr KeySpec UnknownKeys(KeyUse use) { return {KeySpec::Kind::kUnknown, use, 0, 0, 1, 0, {}}; }
// One key after the last occurrence of the keyword. COMMAND reports the specification as unknown.
constexpr KeySpec UnknownKeyAfter(std::string_view keyword, KeyUse use) {
  return {KeySpec::Kind::kUnknown, use, -2, 0, 1, 0, keyword};
}

struct Command {
  static constexpr size_t kMaxKeySpecs = 3;

  std::string_view name;  // in lower case; that of a subcommand as "client|kill"
  int16_t arity = 0;      // argument count, including the names; negative: a minimum
  CommandFlag flags = CommandFlag::kNoFlags;
  Category category = Category::kNone;
  std::string_view since;
  CommandFunction run = nullptr;
  std::string_view summary = {};
  std::array<KeySpec, kMaxKeySpecs> keys = {};
  // What HELP shows of a subcommand behind its container's name; empty: no line.
  std::string_view usage = {};
  // The command tips that COMMAND shows for cluster clients, separated by spaces.
  std::string_view tips = {};
  // The command has subcommands. Set by CommandTable.
  bool container = false;
  // The row under which statistics and ACL rules know the command. Set by CommandTable.
  uint16_t number = 0;

  bool Has(CommandFlag flag) const { return HasFlag(flags, flag); }
  bool has_keys() const { return keys[0].kind != KeySpec::Kind::kNone; }
  // Says whether a call of so many words can name keys. EXEC names them only in conditions.
  bool MayNameKeys(size_t words) const { return has_keys() && words > 1; }
  bool Fits(size_t words) const {
    return arity >= 0 ? words == static_cast<size_t>(arity) : words >= static_cast<size_t>(-arity);
  }
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TABLE_COMMAND_H_
