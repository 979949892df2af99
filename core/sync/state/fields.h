// A Fields reads the `key=value` pairs of which records, messages and the state file are made. Keys
// come in a fixed order. After the first error all calls return empty values, and status() says
// which field was wrong and what was expected. Thread safety: none.
#ifndef GOSSAMER_CORE_SYNC_STATE_FIELDS_H_
#define GOSSAMER_CORE_SYNC_STATE_FIELDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "core/base/enum_names.h"

namespace gossamer::sync_replication {

// Says whether the text can be the ID of a node, a shard or a migration.
bool IsName(std::string_view text);

class Fields {
 public:
  // The text outlives the reader.
  explicit Fields(std::string_view text) : rest_(text) {}

  // Says whether the next field has that key.
  bool Has(std::string_view key) const;
  // Returns the key of the next field if that is a hint, whose key begins with "+".
  std::optional<std::string_view> HintKey() const;
  std::string_view Text(std::string_view key);
  std::string Name(std::string_view key);
  uint64_t Number(std::string_view key, uint64_t max = UINT64_MAX);
  // Returns the position of the value among the choices.
  size_t Choice(std::string_view key, std::span<const std::string_view> choices);
  template <ScopedEnum Enum>
  Enum Choice(std::string_view key) {
    return static_cast<Enum>(Choice(key, kNamesOf<Enum>));
  }
  // Returns all that has not been read, which then counts as read.
  std::string_view TakeRest();
  void Fail(std::string_view key, std::string_view expected);

  // It is an error, too, if fields are left.
  absl::Status status() const;

 private:
  std::string_view rest_;
  absl::Status status_;
};

// Returns the text of a state file, with its checksum in a first line.
std::string WithChecksum(const std::string& text);
// Has `parse` read such a file, or one of a release without checksums. The error is DataLoss,
// unless a correct checksum shows that the file is as its writer meant it.
absl::Status ParseStateFile(std::string_view file,
                            absl::FunctionRef<absl::Status(std::string_view)> parse);

}  // namespace gossamer::sync_replication

#endif  // GOSSAMER_CORE_SYNC_STATE_FIELDS_H_
