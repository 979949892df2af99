#include "core/commands/dispatch/dump_loader.h"

#include <array>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/dispatch/collections.h"
#include "core/commands/state/access_clock.h"
#include "core/commands/util/numbers.h"
#include "core/keyspace/stream.h"

namespace gossamer {

void DumpLoader::OnAux(std::string_view name, std::string_view value) {
  const int64_t number = ParseInteger(value).value_or(0);
  if (name == "repl-id") position_.id = std::string(value);
  if (name == kPositionField) stored_position_ = ParsePosition(value);
  if (name == kShardField) log_term_ = ParseLogTerm(value).value_or(LogTerm());
  if (name == "ctime") has_time_ = true;
  if (name == kFormerIdField) former_id_ = value;
  if (name == kBacklogField) backlog_ = value;
  if (name == kLineageField) lineage_ = ParseLineage(value);
  if (name == kHistoryField) history_ = ParseHistory(value);
  if (name == kOpenSlotsField) open_slots_ = value;
  if (name == "repl-offset") position_.offset = number;
  // The keys are usable without a position, at the cost of a full sync.
  if (position_.offset < 0 || position_.offset > kLargestOffset) position_ = {};
  const bool is_database = number > 0 && number < int64_t{into_.databases()};
  if (name == "repl-stream-db" && is_database) stream_database_ = {static_cast<uint32_t>(number)};
}

void DumpLoader::OnEmpty(std::string_view key) {
  constexpr size_t kMaxNames = 10;
  constexpr size_t kMaxBytes = 128;
  if (++empty_keys_ <= kMaxNames) empty_names_.emplace_back(key.substr(0, kMaxBytes));
}

absl::Status DumpLoader::OnCommand(DatabaseId database, std::span<const std::string_view> words) {
  if (runner_ == nullptr) return RdbSink::OnCommand(database, words);
  has_commands_ = true;
  if (lacks_expired()) return absl::AbortedError("a command may need keys that have expired");
  return runner_(database, words);
}

absl::StatusOr<bool> DumpLoader::IsLeftOut(DatabaseId database, const RdbKeyFacts& facts) {
  if (database.value >= into_.databases()) {
    return absl::InvalidArgumentError("a key of database " + std::to_string(database.value) +
                                      ", but this server has " + std::to_string(into_.databases()) +
                                      ": see the directives databases and cluster-databases");
  }
  if (facts.never_evicted && data_.options.eviction.order != EvictionPolicy::Order::kNone) {
    return absl::UnimplementedError(
        "a key that BLESS protects from eviction, which this build supports only with "
        "maxmemory-policy noeviction");
  }
  const bool over = facts.expiry.exists() && facts.expiry.unix_ms <= data_.now.wall.ms();
  ++(over ? expired_keys_ : keys_);
  if (!over || keeps_expired()) return false;
  skipped_expired_ = true;
  return true;
}

void DumpLoader::NoteLoaded(const RdbKeyFacts& facts, Entry* entry) {
  if (facts.frequency && CountsUses(data_)) {
    SetFrequency(data_, *facts.frequency, entry);
  } else if (facts.idle_s && !CountsUses(data_)) {
    SetIdleSeconds(data_, static_cast<int64_t>(*facts.idle_s), entry);
  } else {
    NoteNew(data_, entry);
  }
}

absl::Status DumpLoader::OnString(DatabaseId database, std::string_view key, std::string_view value,
                                  const RdbKeyFacts& facts) {
  return OnStrings(database, std::array{RdbString{key, value, facts}});
}

absl::Status DumpLoader::OnStrings(DatabaseId database, std::span<const RdbString> strings) {
  GOSSAMER_CHECK(strings.size() <= Keyspace::kMaxPrefetched);
  std::array<Key, Keyspace::kMaxPrefetched> keys;
  for (size_t i = 0; i < strings.size(); ++i) keys[i] = into_.KeyOf(strings[i].key);
  if (database.value < into_.databases()) {
    into_.PrefetchPlaces(database, std::span(keys).first(strings.size()));
  }
  for (size_t i = 0; i < strings.size(); ++i) {
    const RdbKeyFacts& facts = strings[i].facts;
    const absl::StatusOr<bool> left_out = IsLeftOut(database, facts);
    if (!left_out.ok()) return left_out.status();
    if (*left_out) continue;
    Entry* const old = into_.Find(database, keys[i]);
    NoteLoaded(facts, into_.Put(database, keys[i], old, strings[i].value, facts.expiry));
  }
  return absl::OkStatus();
}

absl::Status DumpLoader::OnPart(DatabaseId database, std::string_view key, ValueType type,
                                std::span<const std::string_view> elements,
                                const RdbKeyFacts& facts) {
  if (!unfinished_) {
    const absl::StatusOr<Entry*> entry =
        LoadCollection(database, key, type, MakeCollection(into_, type, {}), facts);
    if (!entry.ok()) return entry.status();
    unfinished_ = *entry;
  }
  if (const Entry* entry = *unfinished_) {
    AddElements(type, elements, facts.field_expiries, CollectionOf(*entry));
  }
  return absl::OkStatus();
}

absl::Status DumpLoader::OnElements(DatabaseId database, std::string_view key, ValueType type,
                                    std::span<const std::string_view> elements,
                                    const RdbKeyFacts& facts) {
  absl::Status added = OnPart(database, key, type, elements, facts);
  Entry* const entry = std::exchange(unfinished_, {}).value_or(nullptr);
  if (entry == nullptr || !MayHaveExpiringFields(type)) return added;
  auto& fields = static_cast<FieldTable&>(*CollectionOf(*entry));
  const size_t before = fields.size();
  if (!keeps_expired()) fields.EraseOverAt({data_.now.wall.ms()});
  skipped_expired_ = skipped_expired_ || fields.size() != before;
  into_.Reschedule(database, *entry);
  if (fields.size() == 0) {
    into_.Erase(database, into_.KeyOf(key), entry);
    --keys_;
    ++expired_keys_;
  }
  return added;
}

absl::Status DumpLoader::OnStream(DatabaseId database, std::string_view key, Stream&& stream,
                                  const RdbKeyFacts& facts) {
  std::unique_ptr<Collection> value = into_.NewStream(std::move(stream));
  return LoadCollection(database, key, ValueType::kStream, std::move(value), facts).status();
}

absl::StatusOr<Entry*> DumpLoader::LoadCollection(DatabaseId database, std::string_view key,
                                                  ValueType type, std::unique_ptr<Collection> value,
                                                  const RdbKeyFacts& facts) {
  const absl::StatusOr<bool> left_out = IsLeftOut(database, facts);
  if (!left_out.ok()) return left_out.status();
  if (*left_out) return nullptr;
  const Key place = into_.KeyOf(key);
  Entry* const entry = into_.PutCollection(database, place, into_.Find(database, place), type,
                                           std::move(value), facts.expiry);
  NoteLoaded(facts, entry);
  return entry;
}

}  // namespace gossamer
