// The reader of dumps: the same keys and error whatever the pieces that bytes arrive in. A dump
// that is read as a whole and written again is read alike.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/persistence/rdb_reader.h"
#include "core/persistence/rdb_stream.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {
namespace {

struct Found final : RdbSink {
  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                        const RdbKeyFacts& facts) override {
    keys[{database.value, std::string(key)}] = {std::string(value), facts.expiry.unix_ms};
    return absl::OkStatus();
  }
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType type,
                          std::span<const std::string_view> elements,
                          const RdbKeyFacts& facts) override {
    std::string all = std::to_string(static_cast<int>(type));
    for (const std::string_view element : elements) {
      all += std::to_string(element.size()) + ":" + std::string(element);
    }
    for (const Expiry expiry : facts.field_expiries) all += std::to_string(expiry.unix_ms);
    GOSSAMER_CHECK(facts.field_expiries.empty() ||
                   (type == ValueType::kSet ? 1 : 2) * facts.field_expiries.size() ==
                       elements.size());
    collections[{database.value, std::string(key)}] = {all, facts.expiry.unix_ms};
    return absl::OkStatus();
  }
  absl::Status OnStream(DatabaseId /*database*/, std::string_view /*key*/, Stream&& stream,
                        const RdbKeyFacts& /*facts*/) override {
    AppendRdbStream(stream, false, &streams.emplace_back(1, static_cast<char>(rdb::kStreamType2)));
    AppendPayloadFooter(0, &streams.back());
    return absl::OkStatus();
  }
  friend bool operator==(const Found& a, const Found& b) {
    return a.keys == b.keys && a.collections == b.collections && a.streams == b.streams &&
           a.error == b.error && a.done == b.done;
  }

  using Values = std::map<std::pair<uint32_t, std::string>, std::pair<std::string, int64_t>>;
  Values keys;
  Values collections;
  std::vector<std::string> streams;  // as DUMP has them
  std::string error;
  bool done = false;
};

Found Read(std::string_view bytes, size_t piece) {
  Found found;
  RdbReader reader(&found);
  absl::Status fed;
  for (size_t at = 0; at < bytes.size() && fed.ok(); at += piece) {
    // A piece is gone once it has been fed.
    std::string copy(bytes.substr(at, piece));
    fed = reader.Feed(copy);
    copy.assign(copy.size(), '?');
  }
  found.error = std::string(fed.message());
  found.done = reader.done();
  return found;
}

std::string Write(const Found& found) {
  Keyspace keys({false, 1, 1});
  RdbWriter writer({true, true});
  writer.BeginAs(rdb::kWrittenVersion);
  for (const auto& [place, value] : found.keys) {
    const Key key = keys.KeyOf(place.second);
    Entry* entry = keys.Put({0}, key, keys.Find({0}, key), value.first, Expiry{value.second});
    writer.Write({place.first}, *entry);
  }
  writer.End();
  return writer.Take();
}

}  // namespace
}  // namespace gossamer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  const gossamer::Found whole = gossamer::Read(bytes, bytes.size() + 1);
  const gossamer::Found pieces = gossamer::Read(bytes, size_t{data[0]} + 1);
  GOSSAMER_CHECK(whole == pieces);
  gossamer::Found payload;
  gossamer::ReadDumpPayload(bytes, &payload);
  gossamer::Found restored;
  for (const std::string& stream : whole.streams) gossamer::ReadDumpPayload(stream, &restored);
  GOSSAMER_CHECK(restored.streams == whole.streams);
  if (!whole.done) return 0;
  const gossamer::Found again = gossamer::Read(gossamer::Write(whole), 1000);
  GOSSAMER_CHECK(again.done && again.keys == whole.keys);
  return 0;
}
