#include "core/storage/snapshot_comparer.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/commands/util/data_digest.h"

namespace gossamer {

SnapshotComparer::SnapshotComparer(DataState* data)
    : data_(*data),
      one_key_(
          {.by_slot = false, .databases = data->keys.databases(), .seed = data->keys.shape().seed}),
      loader_(data, &one_key_, /*for_replica=*/true),
      reader_(this) {}

bool SnapshotComparer::covers() const {
  const auto is_there = [this](const std::string& code) {
    return std::ranges::count(loader_.functions(), code) != 0;
  };
  return reader_.done() && same_keys_ == data_.keys.size() &&
         std::ranges::all_of(data_.scripting.libraries.Codes(), is_there);
}

bool SnapshotComparer::equal() const {
  return covers() && keys_ == same_keys_ &&
         loader_.functions().size() == data_.scripting.libraries.Codes().size();
}

absl::Status SnapshotComparer::OnString(DatabaseId database, std::string_view key,
                                        std::string_view value, const RdbKeyFacts& facts) {
  return Compare(loader_.OnString(database, key, value, facts), database, key);
}

absl::Status SnapshotComparer::OnPart(DatabaseId database, std::string_view key, ValueType type,
                                      std::span<const std::string_view> elements,
                                      const RdbKeyFacts& facts) {
  return loader_.OnPart(database, key, type, elements, facts);
}

absl::Status SnapshotComparer::OnElements(DatabaseId database, std::string_view key, ValueType type,
                                          std::span<const std::string_view> elements,
                                          const RdbKeyFacts& facts) {
  return Compare(loader_.OnElements(database, key, type, elements, facts), database, key);
}

absl::Status SnapshotComparer::OnStream(DatabaseId database, std::string_view key, Stream&& stream,
                                        const RdbKeyFacts& facts) {
  return Compare(loader_.OnStream(database, key, std::move(stream), facts), database, key);
}

absl::Status SnapshotComparer::Compare(const absl::Status& loaded, DatabaseId database,
                                       std::string_view key) {
  if (!loaded.ok()) return loaded;
  const Key place = one_key_.KeyOf(key);
  Entry* const theirs = one_key_.Find(database, place);
  if (theirs == nullptr) return absl::OkStatus();
  const Entry* const ours = data_.keys.Find(database, data_.keys.KeyOf(key));
  const bool same =
      ours != nullptr && ours->expiry() == theirs->expiry() && HaveSameValue(*ours, *theirs);
  one_key_.Erase(database, place, theirs);
  one_key_.FreeDownTo(0);
  ++keys_;
  same_keys_ += same ? 1 : 0;
  return same || ours == nullptr ? absl::OkStatus() : absl::CancelledError("another value");
}

}  // namespace gossamer
