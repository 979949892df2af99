#include "core/commands/util/data_digest.h"

#include <cstdio>

#include "core/base/bytes.h"
#include "core/keyspace/element_list.h"
#include "core/keyspace/field_table.h"
#include "core/keyspace/path_hash.h"
#include "core/keyspace/sorted_table.h"
#include "core/keyspace/stream.h"

namespace gossamer {
namespace {

std::string_view BytesOfDigest(const Sha1Digest& digest) {
  return {reinterpret_cast<const char*>(digest.data()), digest.size()};
}

// Adds something whose place does not count.
void Join(std::string_view text, Sha1Digest* digest) {
  const Sha1Digest other = Sha1(text);
  for (size_t i = 0; i < digest->size(); ++i) (*digest)[i] ^= other[i];
}

// Adds something whose place counts.
void Append(std::string_view text, Sha1Digest* digest) {
  Join(text, digest);
  *digest = Sha1(BytesOfDigest(*digest));
}

void AppendNumber(uint32_t number, Sha1Digest* digest) {
  std::array<uint8_t, 4> bytes;
  StoreBig32(bytes.data(), number);
  Append({reinterpret_cast<const char*>(bytes.data()), bytes.size()}, digest);
}

std::string ScoreText(double score) {
  std::array<char, 40> text;
  const int size = std::snprintf(text.data(), text.size(), "%.17g", score);
  return {text.data(), static_cast<size_t>(size)};
}

void JoinPath(const StoredPath& stored, Sha1Digest* digest) {
  Sha1Digest of_path{};
  Append(stored.path, &of_path);
  stored.fields.ForEach([&](const Field& field) {
    Sha1Digest all = of_path;
    Append(field.name.view(), &all);
    Append(field.value.view(), &all);
    Join(BytesOfDigest(all), digest);
  });
}

void AppendValue(const Entry& entry, Sha1Digest* digest) {
  const ValueType type = entry.type();
  // Valkey numbers the types alike, except that modules come before streams.
  AppendNumber(static_cast<uint32_t>(type) + (type >= ValueType::kStream ? 1 : 0), digest);
  if (type == ValueType::kString) {
    Append(entry.value(), digest);
  } else if (type == ValueType::kList) {
    const auto& list = static_cast<const ElementList&>(*CollectionOf(entry));
    list.VisitFrom(0, [digest](std::string_view element) {
      Append(element, digest);
      return true;
    });
  } else if (type == ValueType::kStream) {
    StreamOf(entry).entries.ForEach([digest](const StreamEntry& one) {
      Append(std::to_string(one.id.ms) + "." + std::to_string(one.id.sequence), digest);
      one.ForEachText([digest](std::string_view text) { Append(text, digest); });
    });
  } else if (type == ValueType::kPathHash) {
    PathHashOf(entry).ForEach([digest](const StoredPath& stored) { JoinPath(stored, digest); });
  } else {
    static_cast<const FieldTable&>(*CollectionOf(entry)).ForEach([&](const Field& element) {
      if (type == ValueType::kSet) return Join(element.name.view(), digest);
      Sha1Digest both{};
      Append(element.name.view(), &both);
      Append(
          type == ValueType::kHash ? std::string(element.value.view()) : ScoreText(element.score),
          &both);
      Join(BytesOfDigest(both), digest);
    });
  }
  if (entry.expires()) Join("!!expire!!", digest);
}

bool HasMoreThanItsDigest(const Entry& entry) {
  if (entry.type() == ValueType::kStream) return !StreamOf(entry).groups.by_name().empty();
  return HasExpiringFields(entry);
}

}  // namespace

bool HaveSameValue(const Entry& one, const Entry& other) {
  if (one.type() != other.type()) return false;
  if (one.type() == ValueType::kString) return one.value() == other.value();
  return !HasMoreThanItsDigest(one) && !HasMoreThanItsDigest(other) &&
         DigestOfValue(one) == DigestOfValue(other);
}

Sha1Digest DigestOfValue(const Entry& entry) {
  Sha1Digest digest{};
  AppendValue(entry, &digest);
  return digest;
}

Sha1Digest DigestOfAll(const Keyspace& keys) {
  Sha1Digest all{};
  for (uint32_t i = 0; i < keys.databases(); ++i) {
    if (keys.size({i}) == 0) continue;
    AppendNumber(i, &all);
    KeyPosition position;
    do {
      position = keys.Scan({i}, position, SIZE_MAX / 2, [&all](const Entry* entry) {
        Sha1Digest one{};
        Append(entry->key(), &one);
        AppendValue(*entry, &one);
        Join(BytesOfDigest(one), &all);
      });
    } while (!(position == KeyPosition{}));
  }
  return all;
}

}  // namespace gossamer
