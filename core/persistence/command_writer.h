// A CommandWriter writes keys as the commands that make them, as an append-only file has them.
//
// SOURCE: Valkey 9.1, aof.c rewriteAppendOnlyFileRio(). Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_COMMAND_WRITER_H_
#define GOSSAMER_CORE_PERSISTENCE_COMMAND_WRITER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/keyspace/keyspace.h"

namespace gossamer {

class ValueEncoder;

class CommandWriter {
 public:
  void Write(DatabaseId database, const Entry& entry);
  // Returns an encoder for a key with a large value, of which `value` is a view. Each of its steps
  // appends whole commands. It selects no database.
  static std::unique_ptr<ValueEncoder> EncoderOf(const Entry& entry,
                                                 std::unique_ptr<FrozenValue> value);
  // Appends a command that is already RESP-encoded.
  void Repeat(DatabaseId database, std::string_view command) {
    Select(database);
    out_ += command;
  }
  // A command that belongs to no database.
  void Plain(const std::vector<std::string>& words);
  // Appends a timestamp annotation (Unix time) for the commands that follow.
  void Stamp(int64_t time_s) { out_ += "#TS:" + std::to_string(time_s) + "\r\n"; }
  void Functions(std::string_view code) { Plain({"FUNCTION", "LOAD", std::string(code)}); }

  size_t waiting_bytes() const { return out_.size(); }
  // Returns the bytes made since the last call.
  std::string Take() { return std::exchange(out_, {}); }

 private:
  void Select(DatabaseId database);

  std::optional<DatabaseId> database_;
  std::string out_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_COMMAND_WRITER_H_
