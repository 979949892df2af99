// A HashKey gives a command access to a hash, hiding its expired fields.
//
// An expired field stays, and HLEN counts it, until active expiry removes it or it is overwritten.
// A replica applies replicated commands as if no field had expired, so commands that depend on
// expiry are propagated by their effects.
// SOURCE: Valkey 9.1, t_hash.c hashTypeSet(). Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_TYPES_HASH_KEY_H_
#define GOSSAMER_CORE_COMMANDS_TYPES_HASH_KEY_H_

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "core/commands/dispatch/collections.h"

namespace gossamer {

class HashKey : public CollectionKey {
 public:
  HashKey(Call& call, const Key& key)
      : CollectionKey(call, key, ValueType::kHash), now_(ExpiryClock(call)) {}
  ~HashKey();

  // Null if there is no such key.
  const FieldTable* table() const { return static_cast<const FieldTable*>(value()); }
  bool key_expires() const { return entry() != nullptr && entry()->expires(); }
  // Says whether a field has an expiry.
  bool expires() const { return table() != nullptr && table()->expires(); }
  size_t CountLive() const {
    return table() == nullptr ? 0 : table()->size() - table()->CountOverAt(now_);
  }
  std::optional<Field> Find(std::string_view field) const;
  // Returns whether a field has expired but is still stored.
  bool IsOver(std::string_view field) const {
    return expires() && !Find(field) && table()->Contains(field);
  }
  template <class Visit>
  void ForEach(Visit visit) const {
    if (table() == nullptr) return;
    table()->ForEach([&](const Field& field) {
      if (!field.expiry.IsOverAt(now_)) visit(field);
    });
  }
  // Replies with the value of a field or with null, and returns the field.
  std::optional<Field> ReplyValue(std::string_view field) const;

  // Each of these counts as a change. Put returns whether the field is new.
  bool Put(std::string_view field, std::string_view text, Expiry expiry = {});
  // REQUIRES: the table has the field.
  void SetExpiry(std::string_view field, Expiry expiry);
  void Erase(std::string_view field);

 private:
  FieldTable& Change();

  Expiry now_;
  FieldTable* changed_ = nullptr;
  bool told_of_expired_ = false;
};

inline constexpr std::string_view kWrongFieldCount =
    "ERR numfields should be greater than 0 and match the provided number of fields";

// Parses `FIELDS count ...` from words[at] on and returns the field arguments, `words_each` per
// field. Returns an empty span after an error reply.
std::span<const std::string_view> ReadFieldList(Call& call, size_t at, size_t words_each = 1,
                                                std::string_view wrong_count = kWrongFieldCount);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TYPES_HASH_KEY_H_
