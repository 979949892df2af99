// Redis 8.10 can store the field names that many hashes share once, as a template. In a file, a
// hash then has a template's number and its own values; in a DUMP payload, all names come before
// the values. RdbTemplates turns both into plain fields and values.
//
// Each call reads a part of bounded structure, and changes nothing unless the cursor is ok() after
// it, so it can be repeated with more bytes. SOURCE: Redis 8.12, rdb.c rdbLoadObject(). Thread
// safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_TEMPLATES_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_TEMPLATES_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/persistence/rdb_cursor.h"

namespace gossamer {

class RdbTemplates {
 public:
  // These read what follows the opcode of a template, or the key of a hash.
  void BeginTemplate(RdbCursor* at);
  void BeginHash(uint8_t type, std::string_view key, RdbCursor* at);
  // True from either of those until ReadPart has read the last part.
  bool reading() const { return names_left_ != 0 || values_ != Values::kNone; }
  // Returns true if it has completed a hash. REQUIRES: reading().
  bool ReadPart(RdbCursor* at);

  // These describe that hash, until the next one begins. The texts are fields and values in turn.
  std::string_view key() const { return key_; }
  std::vector<std::string_view> Texts() const;

 private:
  using Names = std::vector<std::string>;
  // What follows the names.
  enum class Values : uint8_t { kNone, kStrings, kListpack, kListpackWithNumber };

  void ReadOwnNames(RdbCursor* at);
  void UseTemplate(uint64_t number, RdbCursor* at);
  void UnpackValues(std::string_view listpack, RdbCursor* at);

  std::map<uint64_t, Names> templates_;
  Names own_names_;         // of a hash in a payload
  Names* names_ = nullptr;  // those of the current template or hash
  uint64_t names_left_ = 0;
  Values values_ = Values::kNone;
  std::string key_;
  std::vector<std::string> read_values_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_TEMPLATES_H_
