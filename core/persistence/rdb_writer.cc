#include "core/persistence/rdb_writer.h"

#include <array>
#include <cstring>
#include <deque>
#include <optional>
#include <system_error>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/base/integer_text.h"
#include "core/persistence/lzf.h"
#include "core/persistence/rdb_format.h"
#include "core/persistence/rdb_path_hash.h"
#include "core/persistence/rdb_stream.h"
#include "core/persistence/value_encoder.h"

namespace gossamer {
namespace {

// Shorter strings seldom get shorter still, and take as long to try.
constexpr size_t kLeastCompressed = 256;
constexpr size_t kOneByteLengths = 64;
constexpr size_t kDrainBytes = size_t{1} << 20;
// Compression needs the whole result in memory, as its length comes first.
constexpr size_t kMaxBufferedString = size_t{16} << 20;

// Writes a number that is written as RDB files would show it again. Returns false for other texts.
bool AppendNumber(std::string_view text, std::string* out) {
  constexpr size_t kMaxDigits = 11;
  if (text.empty() || text.size() > kMaxDigits || text.front() > '9') return false;
  const std::optional<int64_t> parsed = ParseInteger(text);
  if (!parsed || !std::in_range<int32_t>(*parsed)) return false;
  const auto number = static_cast<int32_t>(*parsed);
  if (number >= INT8_MIN && number <= INT8_MAX) {
    out->push_back(static_cast<char>(rdb::kInt8));
    out->push_back(static_cast<char>(number));
  } else if (number >= INT16_MIN && number <= INT16_MAX) {
    out->push_back(static_cast<char>(rdb::kInt16));
    AppendLittle(static_cast<int16_t>(number), out);
  } else {
    out->push_back(static_cast<char>(rdb::kInt32));
    AppendLittle(number, out);
  }
  return true;
}

bool AppendCompressed(std::string_view text, std::string* out) {
  std::string packed;
  if (!LzfCompress(text, text.size() - 4, &packed)) return false;
  out->push_back(static_cast<char>(rdb::kCompressed));
  AppendRdbLength(packed.size(), out);
  AppendRdbLength(text.size(), out);
  out->append(packed);
  return true;
}

bool HasExpiries(rdb::Type type) {
  return type == rdb::kExpiringHashType || type == rdb::kExpiringSetType;
}

rdb::Type TypeOf(const Entry& entry) {
  switch (entry.type()) {
    case ValueType::kList:
      return rdb::kListType;
    case ValueType::kSet:
      return HasExpiringFields(entry) ? rdb::kExpiringSetType : rdb::kSetType;
    case ValueType::kHash:
      return HasExpiringFields(entry) ? rdb::kExpiringHashType : rdb::kHashType;
    case ValueType::kSortedSet:
      return rdb::kSortedSetType;
    case ValueType::kStream:
      return rdb::kStreamType2;
    case ValueType::kPathHash:
      return rdb::kPathHashType;
    default:
      return rdb::kStringType;
  }
}

template <class AppendString>
void AppendField(rdb::Type type, const Field& field, AppendString append_string, std::string* out) {
  append_string(field.name.view());
  if (type == rdb::kSortedSetType) return AppendLittle(field.score, out);
  if (type == rdb::kHashType || type == rdb::kExpiringHashType) append_string(field.value.view());
  if (!HasExpiries(type)) return;
  AppendLittle<int64_t>(field.expiry.exists() ? field.expiry.unix_ms : -1, out);
}

// A short text that is no number has the same form in a block of a list as in an RDB file.
template <class AppendString>
void AppendListBlock(std::string_view coded, AppendString append_string, std::string* out) {
  while (true) {
    const std::string_view same = TakeShortTexts(&coded, kOneByteLengths);
    if (!same.empty()) *out += same;
    if (coded.empty()) return;
    append_string(TakeCodedText(&coded).view());
  }
}

// `append_string` appends strings of the value to *out. `after_block` is called for each block of a
// list, whose strings may bypass it.
void AppendValue(const Entry& entry, absl::FunctionRef<void(std::string_view)> append_string,
                 absl::FunctionRef<void()> after_block, std::string* out) {
  if (entry.type() == ValueType::kString) return append_string(entry.value());
  if (entry.type() == ValueType::kStream) {
    return AppendRdbStream(StreamOf(entry), append_string, out);
  }
  const Collection& collection = *CollectionOf(entry);
  AppendRdbLength(collection.size(), out);
  if (entry.type() == ValueType::kPathHash) {
    RdbPathWriter writer(append_string, out);
    return PathHashOf(entry).ForEach([&writer](const StoredPath& stored) { writer.Visit(stored); });
  }
  if (entry.type() == ValueType::kList) {
    const auto& list = static_cast<const ElementList&>(collection);
    return list.ForEachBlock([&](std::string_view coded) {
      AppendListBlock(coded, append_string, out);
      after_block();
    });
  }
  const rdb::Type type = TypeOf(entry);
  static_cast<const FieldTable&>(collection).ForEach([&](const Field& field) {
    AppendField(type, field, append_string, out);
  });
}

// A LargeString is the task that writes a frozen string. Its first piece decides whether it is
// compressed. Pieces that LZF has compressed one by one are a valid stream together, but they have
// to be held until the last one, because their total length comes first.
class LargeString {
 public:
  LargeString(FrozenString* string, bool compress) : string_(*string), compress_(compress) {}

  bool operator()(std::string* out) {
    const std::string_view piece = string_.Next();
    const bool first = !std::exchange(begun_, true);
    if (compress_ && !piece.empty()) {
      const size_t most = first ? piece.size() / 8 * 7 : 2 * piece.size();
      compress_ = LzfCompress(piece, most, &packed_.emplace_back());
      // The pieces so far are compressed, and one string cannot have both forms.
      GOSSAMER_CHECK(compress_ || first);
      packed_bytes_ += packed_.back().size();
      if (compress_) return true;
    }
    if (compress_) return WritePacked(out);
    if (first) AppendRdbLength(string_.size(), out);
    *out += piece;
    return !piece.empty();
  }

 private:
  bool WritePacked(std::string* out) {
    if (packed_.empty()) return false;
    if (packed_bytes_ != 0) {
      out->push_back(static_cast<char>(rdb::kCompressed));
      AppendRdbLength(std::exchange(packed_bytes_, 0), out);
      AppendRdbLength(string_.size(), out);
    }
    *out += packed_.front();
    packed_.pop_front();
    return true;
  }

  FrozenString& string_;
  bool compress_;
  bool begun_ = false;
  std::deque<std::string> packed_;
  size_t packed_bytes_ = 0;
};

void EncodeLarge(rdb::Type type, bool compress, ValueEncoder* encoder) {
  if (type == rdb::kStringType) {
    return encoder->Repeat(LargeString(&encoder->view<FrozenString>(), compress));
  }
  // An element is written in one step, and copying is many times faster than compressing.
  const auto append = [compress](std::string_view text, std::string* out) {
    AppendRdbString(text, compress && text.size() <= kDrainBytes, out);
  };
  if (type == rdb::kStreamType2) {
    return EncodeRdbStream(&encoder->view<FrozenStream>(), append, encoder);
  }
  const size_t size = encoder->view<FrozenValue>().size();
  encoder->Once([size](std::string* out) { AppendRdbLength(size, out); });
  encoder->Repeat([encoder, type, append](std::string* out) {
    const auto append_string = [&](std::string_view text) { append(text, out); };
    if (type == rdb::kPathHashType) {
      RdbPathWriter writer(append_string, out);
      return encoder->view<FrozenPathHash>().Next(&writer);
    }
    if (type == rdb::kListType) {
      return encoder->view<FrozenList>().NextBlock(
          [&](std::string_view coded) { AppendListBlock(coded, append_string, out); });
    }
    return encoder->view<FrozenFields>().Next(
        [&](const Field& field) { AppendField(type, field, append_string, out); });
  });
}

}  // namespace

void AppendRdbLength(uint64_t length, std::string* out) {
  if (length < kOneByteLengths) {
    out->push_back(static_cast<char>(length));
  } else if (length < (1 << 14)) {
    out->push_back(static_cast<char>(0x40 | length >> 8));
    out->push_back(static_cast<char>(length));
  } else if (length <= UINT32_MAX) {
    std::array<uint8_t, 5> bytes = {rdb::k32BitLength};
    StoreBig32(&bytes[1], static_cast<uint32_t>(length));
    out->append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  } else {
    std::array<uint8_t, 9> bytes = {rdb::k64BitLength};
    StoreBig64(&bytes[1], length);
    out->append(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  }
}

void AppendRdbString(std::string_view text, bool compress, std::string* out) {
  if (AppendNumber(text, out)) return;
  if (compress && text.size() >= kLeastCompressed && AppendCompressed(text, out)) return;
  AppendRdbLength(text.size(), out);
  out->append(text);
}

void AppendPayloadFooter(size_t from, std::string* out, int version) {
  GOSSAMER_CHECK(from <= out->size());
  AppendLittle(static_cast<uint16_t>(version), out);
  AppendLittle(Crc64(0, std::string_view(*out).substr(from)), out);
}

int OldestVersionFor(ValueType type, const Collection& value) {
  if (type == ValueType::kPathHash) return rdb::kPathHashVersion;
  if (!MayHaveExpiringFields(type) || !static_cast<const FieldTable&>(value).expires())
    return rdb::kWrittenVersion;
  return type == ValueType::kSet ? rdb::kExpiringSetVersion : rdb::kFieldExpiryVersion;
}

int OldestVersionFor(const Entry& entry) {
  return entry.type() == ValueType::kString ? rdb::kWrittenVersion
                                            : OldestVersionFor(entry.type(), *CollectionOf(entry));
}

int OldestVersionFor(const Keyspace& keys) {
  int version = rdb::kWrittenVersion;
  for (uint32_t i = 0; i < keys.databases(); ++i) {
    if (keys.expiring_sets({i}) != 0) return rdb::kExpiringSetVersion;
    if (keys.path_hashes({i}) != 0) version = rdb::kPathHashVersion;
    if (!keys.field_schedule({i}).empty()) version = std::max(version, rdb::kFieldExpiryVersion);
  }
  return version;
}

void AppendDumpPayload(const Entry& entry, std::string* out) {
  const size_t before = out->size();
  out->push_back(static_cast<char>(TypeOf(entry)));
  AppendValue(
      entry, [out](std::string_view text) { AppendRdbString(text, true, out); }, [] {}, out);
  AppendPayloadFooter(before, out, OldestVersionFor(entry));
}

void RdbWriter::BeginAs(int version) {
  GOSSAMER_CHECK(out_.empty() && !database_);
  GOSSAMER_CHECK(version >= rdb::kWrittenVersion);
  out_ += version >= rdb::kFirstValkeyOnlyVersion
              ? absl::StrCat("VALKEY", absl::Dec(version, absl::kZeroPad3))
              : absl::StrCat("REDIS", absl::Dec(version, absl::kZeroPad4));
  Aux("redis-ver", "7.0.15");
  Aux("redis-bits", "64");
}

void RdbWriter::Aux(std::string_view name, std::string_view value) {
  out_.push_back(static_cast<char>(rdb::kAux));
  AppendRdbString(name, false, &out_);
  AppendRdbString(value, false, &out_);
}

void RdbWriter::Functions(std::string_view code) {
  out_.push_back(static_cast<char>(rdb::kFunction));
  AppendRdbString(code, options_.compress, &out_);
}

void RdbWriter::Import(const PendingImport& import) {
  out_.push_back(static_cast<char>(rdb::kSlotImport));
  AppendRdbString(import.name, false, &out_);
  const std::vector<SlotRange> ranges = import.slots.Ranges();
  AppendRdbLength(ranges.size(), &out_);
  for (const SlotRange range : ranges) {
    AppendRdbLength(range.first, &out_);
    AppendRdbLength(range.last, &out_);
  }
}

void RdbWriter::Select(DatabaseId database) {
  if (database_ == database) return;
  database_ = database;
  out_.push_back(static_cast<char>(rdb::kSelect));
  AppendRdbLength(database.value, &out_);
}

void RdbWriter::Resize(DatabaseId database, uint64_t keys, uint64_t expiring) {
  Select(database);
  out_.push_back(static_cast<char>(rdb::kResize));
  AppendRdbLength(keys, &out_);
  AppendRdbLength(expiring, &out_);
}

void RdbWriter::WriteKey(DatabaseId database, const Entry& entry, const KeyUsage& usage) {
  Select(database);
  if (entry.expires()) {
    out_.push_back(static_cast<char>(rdb::kExpiryMs));
    AppendLittle(entry.expiry().unix_ms, &out_);
  }
  if (usage.idle_s) {
    out_.push_back(static_cast<char>(rdb::kIdle));
    AppendRdbLength(*usage.idle_s, &out_);
  }
  if (usage.frequency) {
    out_.push_back(static_cast<char>(rdb::kFrequency));
    out_.push_back(static_cast<char>(*usage.frequency));
  }
  out_.push_back(static_cast<char>(TypeOf(entry)));
  AppendRdbString(entry.key(), false, &out_);
}

std::unique_ptr<ValueEncoder> RdbWriter::WriteLarge(DatabaseId database, const Entry& entry,
                                                    const KeyUsage& usage,
                                                    std::unique_ptr<FrozenValue> value) {
  GOSSAMER_CHECK(value != nullptr);
  WriteKey(database, entry, usage);
  auto encoder = std::make_unique<ValueEncoder>(std::move(value));
  EncodeLarge(TypeOf(entry), options_.compress, encoder.get());
  return encoder;
}

void RdbWriter::Write(DatabaseId database, const Entry& entry, const KeyUsage& usage) {
  WriteKey(database, entry, usage);
  AppendValue(
      entry, [this](std::string_view text) { WriteString(text); }, [this] { DrainIfFull(); },
      &out_);
}

void RdbWriter::WriteString(std::string_view text) {
  if (drain_ == nullptr || text.size() <= kMaxBufferedString) {
    AppendRdbString(text, options_.compress, &out_);
    return DrainIfFull();
  }
  AppendRdbLength(text.size(), &out_);
  for (size_t at = 0; at < text.size(); at += kDrainBytes) {
    out_ += text.substr(at, kDrainBytes);
    DrainIfFull();
  }
}

void RdbWriter::DrainIfFull() {
  if (drain_ != nullptr && out_.size() >= kDrainBytes) drain_(Take());
}

void RdbWriter::End() {
  out_.push_back(static_cast<char>(rdb::kEnd));
  if (options_.checksum) crc_ = Crc64(crc_, std::string_view(out_).substr(summed_));
  // 0 says that there is none.
  AppendLittle(options_.checksum ? crc_ : 0, &out_);
  summed_ = out_.size();
}

std::string RdbWriter::Take() {
  if (options_.checksum) crc_ = Crc64(crc_, std::string_view(out_).substr(summed_));
  summed_ = 0;
  return std::exchange(out_, {});
}

}  // namespace gossamer
