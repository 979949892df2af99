#include "core/persistence/rdb_reader.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/base/ids.h"
#include "core/persistence/packed_values.h"
#include "core/persistence/rdb_command.h"
#include "core/persistence/rdb_cursor.h"
#include "core/persistence/rdb_format.h"
#include "core/persistence/rdb_forms.h"
#include "core/persistence/rdb_path_hash.h"
#include "core/persistence/rdb_stream.h"
#include "core/persistence/rdb_templates.h"
#include "core/persistence/roaring.h"

namespace gossamer {
namespace {

using rdb::ExpiryPlace;
using rdb::Form;
using rdb::FormOf;

// Says what a type holds that this build cannot.
std::string TypeName(uint8_t type, bool of_redis) {
  if (type == 6 || type == 7) return "module value";
  if (of_redis && (type == 22 || type == 23))
    return "hash with field expiry from a release candidate of Redis 7.4";
  if (of_redis && type == 28) return "Redis array";
  return absl::StrCat("value of unknown type ", type);
}

// Redis and Valkey number their newer types independently. Says whether the constants of
// rdb_format.h have the meaning that the writer of a file gave to `type`.
bool IsOfDialect(uint8_t type, bool of_redis) {
  const bool redis_type = type >= rdb::kRedisExpiringHashType && type != rdb::kExpiringSetType;
  return type < rdb::kExpiringHashType || of_redis == redis_type;
}

// A table is built much faster in one piece, so its first part is large.
constexpr size_t kPartTexts = 2048;
constexpr size_t kFirstPartTexts = size_t{1} << 18;
constexpr size_t kPartBytes = size_t{4} << 20;

// Only a compressed string is in *room.
template <class Texts>
std::string_view TakeString(RdbCursor* at, std::string* room, Texts* texts) {
  const std::optional<int32_t> number = at->Number();
  return number ? texts->Digits(*number) : at->String(room);
}

// Adds up to `most` strings, while they are whole and are numbers or have a length of one byte.
// Returns how many. Most elements are like that, and need few of the checks for the others.
template <class Texts>
size_t AddShortStrings(size_t most, RdbCursor* at, Texts* texts) {
  size_t added = 0;
  for (RdbCursor next = *at; added < most && texts->bytes() < kPartBytes; ++added, *at = next) {
    const std::optional<int32_t> number = next.Number();
    const uint8_t length = number ? 0 : next.Byte();
    const std::string_view text = next.Take(length);
    if (length >= 0x40 || !next.ok()) break;
    texts->Add(number ? texts->Digits(*number) : text);
  }
  return added;
}

// Says whether an item is a string key, or can precede one.
bool MayBeOfString(uint8_t opcode) {
  return opcode == rdb::kStringType || opcode == rdb::kExpiryMs || opcode == rdb::kIdle ||
         opcode == rdb::kFrequency;
}

}  // namespace

absl::Status RdbSink::OnStrings(DatabaseId database, std::span<const RdbString> strings) {
  for (const auto& [key, value, facts] : strings) {
    if (absl::Status taken = OnString(database, key, value, facts); !taken.ok()) return taken;
  }
  return absl::OkStatus();
}

char* RdbReader::Texts::Allocate(size_t bytes) {
  if (bytes > unused_.size()) {
    const size_t room = std::max(bytes, kChunkBytes);
    unused_ = {chunks_.emplace_back(std::make_unique_for_overwrite<char[]>(room)).get(), room};
  }
  return std::exchange(unused_, unused_.subspan(bytes)).data();
}

std::string_view RdbReader::Texts::Copy(std::string_view text) {
  if (text.empty()) return "";
  char* const copy = Allocate(text.size());
  return {copy, text.copy(copy, text.size())};
}

std::string_view RdbReader::Texts::Digits(int32_t number) {
  constexpr size_t kMaxDigits = 11;
  char* const digits = Allocate(kMaxDigits);
  return {digits, std::to_chars(digits, digits + kMaxDigits, number).ptr};
}

void RdbReader::Texts::Keep(std::string_view input) {
  const auto begin = reinterpret_cast<uintptr_t>(input.data());
  for (; kept_ < views_.size(); ++kept_) {
    std::string_view& view = views_[kept_];
    if (reinterpret_cast<uintptr_t>(view.data()) - begin <= input.size()) view = Copy(view);
  }
}

void RdbReader::Texts::Clear() {
  views_.clear();
  kept_ = 0;
  bytes_ = 0;
  chunks_.clear();
  unused_ = {};
}

RdbReader::RdbReader(RdbSink* sink, bool more_follows)
    : sink_(*sink), more_follows_(more_follows) {}

RdbReader::~RdbReader() = default;

bool RdbReader::reads_template() const { return templates_ != nullptr && templates_->reading(); }

void RdbReader::Fail(std::string_view what, size_t ahead) {
  if (!error_.ok()) return;
  error_ =
      absl::DataLossError("byte " + std::to_string(position_ + ahead) + ": " + std::string(what));
}

absl::Status RdbReader::Feed(std::string_view bytes) {
  if (!error_.ok()) return error_;
  if (!rest_.empty()) {
    rest_ += bytes;
    if (rest_.size() < wanted_) return absl::OkStatus();
    bytes = rest_;
  }
  // The checksum is much faster for long pieces than item by item.
  auto update_crc = [&, from = bytes.begin()]() mutable {
    if (!is_payload_) crc_ = Crc64(crc_, {std::exchange(from, bytes.begin()), bytes.begin()});
  };
  while (error_.ok() && !bytes.empty()) {
    if (stage_ == Stage::kDone) {
      if (!more_follows_) Fail("trailing bytes after the end of the file");
      break;
    }
    if (stage_ == Stage::kChecksum) update_crc();
    const size_t taken = ReadItem(bytes);
    if (taken == 0) break;
    GOSSAMER_CHECK(taken <= bytes.size());
    bytes.remove_prefix(taken);
    position_ += taken;
  }
  update_crc();
  DeliverStrings();
  // `bytes` may be a part of rest_.
  std::string rest(bytes);
  rest_ = std::move(rest);
  return error_;
}

size_t RdbReader::ReadItem(std::string_view bytes) {
  if (stage_ == Stage::kMagic) return ReadMagic(bytes);
  if (stage_ == Stage::kChecksum) return ReadChecksum(bytes);
  if (collection_) return ReadParts(bytes);
  RdbCursor at(bytes);
  if (stream_ != nullptr) {
    ReadStreamPart(&at);
  } else if (reads_template()) {
    ReadTemplatePart(&at);
  } else if (paths_ != nullptr) {
    error_ = paths_->ReadPart(&at);
    if (paths_->done()) paths_.reset();
  } else {
    const uint8_t opcode = at.Byte();
    if (!MayBeOfString(opcode)) DeliverStrings();
    if (!error_.ok()) return 0;
    const uint8_t first_opcode = redis_only_ ? rdb::kRedisNoEviction : rdb::kSlotImport;
    opcode >= first_opcode ? ReadOpcode(opcode, &at) : ReadKey(opcode, &at);
  }
  if (!at.fault().empty()) Fail(at.fault());
  wanted_ = at.wanted();
  return error_.ok() && at.whole() ? at.at() : 0;
}

size_t RdbReader::ReadMagic(std::string_view bytes) {
  constexpr size_t kSize = 9;
  wanted_ = kSize;
  if (bytes.size() < kSize) return 0;
  const bool valkey = bytes.starts_with("VALKEY");
  if (!valkey && !bytes.starts_with("REDIS")) {
    Fail("not an RDB file: it does not begin with REDIS or VALKEY");
    return 0;
  }
  const std::string_view digits = bytes.substr(valkey ? 6 : 5, valkey ? 3 : 4);
  int version = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), version);
  const int most = valkey ? rdb::kMaxValkeyVersion : rdb::kMaxRedisVersion;
  if (error != std::errc() || end != digits.data() + digits.size() || version < 1) {
    Fail("a version that is not a number");
  } else if (!rdb::IsKnownVersion(version) && !sink_.tries_any_version()) {
    Fail("version " + std::to_string(version) + " is newer than " + std::to_string(most) +
         ", the newest that this build reads; with rdb-version-check relaxed it tries anyway");
  }
  has_checksum_ = version >= rdb::kChecksumVersion;
  redis_only_ = !valkey && version >= rdb::kFirstRedisOnlyVersion;
  stage_ = Stage::kItems;
  return error_.ok() ? kSize : 0;
}

size_t RdbReader::ReadChecksum(std::string_view bytes) {
  RdbCursor at(bytes);
  const auto wanted = at.Little<uint64_t>();
  wanted_ = at.wanted();
  if (!at.whole()) return 0;
  // Without a checksum there is a 0.
  if (wanted != 0 && wanted != crc_) {
    Fail("checksum mismatch: the RDB file is corrupt");
    return 0;
  }
  stage_ = Stage::kDone;
  return at.at();
}

void RdbReader::ReadOpcode(uint8_t opcode, RdbCursor* at) {
  std::array<std::string, 2> rooms;
  switch (opcode) {
    case rdb::kEnd:
      if (at->whole()) stage_ = has_checksum_ ? Stage::kChecksum : Stage::kDone;
      return;
    case rdb::kSelect: {
      const uint64_t number = at->Length();
      if (at->whole()) database_ = {static_cast<uint32_t>(std::min<uint64_t>(number, UINT32_MAX))};
      return;
    }
    case rdb::kResize:
      at->Length();
      at->Length();
      return;
    case rdb::kSlotImport:
      return ReadImport(at);
    case rdb::kRedisNoEviction:
      facts_.never_evicted = true;
      return;
    case rdb::kRedisHashTemplate:
      return templates().BeginTemplate(at);
    case rdb::kSlotInfo:
      for (int i = 0; i < 3; ++i) at->Length();
      return;
    case rdb::kExpiryMs:
      facts_.expiry = {at->Little<int64_t>()};
      return;
    case rdb::kExpirySeconds:
      facts_.expiry = {int64_t{at->Little<int32_t>()} * 1000};
      return;
    case rdb::kIdle:
      facts_.idle_s = at->Length();
      return;
    case rdb::kFrequency:
      facts_.frequency = at->Byte();
      return;
    case rdb::kAux: {
      const std::string_view name = at->String(&rooms[0]);
      const std::string_view value = at->String(&rooms[1]);
      if (at->whole() && at->fault().empty()) sink_.OnAux(name, value);
      return;
    }
    case rdb::kFunction: {
      const std::string_view code = at->String(&rooms[0]);
      if (!at->ok()) return;
      if (absl::Status taken = sink_.OnFunctions(code); !taken.ok()) error_ = taken;
      return;
    }
    default:
      if (error_.ok()) {
        error_ = absl::UnimplementedError("an item of type " + std::to_string(opcode) +
                                          ", which this build does not know");
      }
  }
}

void RdbReader::ReadImport(RdbCursor* at) {
  if (redis_only_) {
    error_ = absl::UnimplementedError(
        "a key with metadata of a module, which this build does not support");
    return;
  }
  std::string room;
  PendingImport import{std::string(at->String(&room)), {}};
  const uint64_t ranges = at->Length();
  if (!at->ok()) return;
  if (import.name.size() != kNameLength)
    return Fail("a slot import whose name is not 40 bytes long");
  if (ranges > kSlots || imports_ == kSlots) return Fail("more imports than there are slots");
  for (uint64_t i = 0; i < ranges; ++i) {
    const uint64_t first = at->Length();
    const uint64_t last = at->Length();
    if (!at->ok()) return;
    if (first > last || last >= kSlots) return Fail("a slot import with an invalid slot range");
    import.slots.SetRange({static_cast<Slot>(first), static_cast<Slot>(last)});
  }
  ++imports_;
  sink_.OnImport(import);
}

std::string_view RdbReader::ReadName(RdbCursor* at, std::string* room) const {
  return is_payload_ && position_ == 0 ? "" : at->String(room);
}

void RdbReader::ReadKey(uint8_t type, RdbCursor* at) {
  if (type == rdb::kStringType) return ReadString(at);
  if (type == kRdbCommandOpcode && !redis_only_) {
    const std::vector<std::string_view> words = ReadRdbCommand(at);
    if (at->ok()) error_ = sink_.OnCommand(database_, words);
    return;
  }
  std::string room;
  const std::string_view key = ReadName(at, &room);
  if (!at->ok()) return;
  if (!IsOfDialect(type, redis_only_)) return Refuse(key, TypeName(type, redis_only_));
  if (FormOf(type)) return ReadElements(type, key, at);
  if (rdb::HasTemplate(type)) return templates().BeginHash(type, key, at);
  if (type == rdb::kRedisBitmapType) return ReadBitmap(key, at);
  if (type == rdb::kPathHashType) return BeginPathHash(key, at);
  if (rdb::IsStream(type)) {
    const uint64_t blocks = at->Length();
    if (at->ok()) stream_ = std::make_unique<RdbStreamReader>(type, key, blocks);
    return;
  }
  Refuse(key, TypeName(type, redis_only_));
}

// In a unity build GCC runs out of its inlining budget before it reaches the cursor's functions.
[[gnu::flatten]] void RdbReader::ReadString(RdbCursor* at) {
  constexpr size_t kMaxKeptBytes = size_t{16} << 10;
  // The rooms must not move while strings refer to them.
  rooms_.reserve(2 * Keyspace::kMaxPrefetched);
  if (rooms_.size() == 2 * strings_.size()) rooms_.resize(rooms_.size() + 2);
  const std::span<std::string> rooms = std::span(rooms_).subspan(2 * strings_.size(), 2);
  const std::string_view key = ReadName(at, &rooms[0]);
  const std::string_view value = at->String(&rooms[1]);
  if (!at->ok()) return;
  strings_.push_back({key, value, std::exchange(facts_, {})});
  if (strings_.size() == Keyspace::kMaxPrefetched) DeliverStrings();
  if (key.size() + value.size() <= kMaxKeptBytes) return;
  DeliverStrings();
  for (std::string& room : rooms) std::string().swap(room);
}

void RdbReader::DeliverStrings() {
  if (!strings_.empty()) error_.Update(sink_.OnStrings(database_, strings_));
  strings_.clear();
}

void RdbReader::Refuse(std::string_view key, std::string_view what) {
  const std::string subject =
      is_payload_ ? "this" : "key '" + std::string(key.substr(0, 128)) + "'";
  error_ = absl::UnimplementedError(
      absl::StrCat(subject, " is a ", std::string(what), ", which this build does not support"));
}

void RdbReader::ReadStreamPart(RdbCursor* at) {
  stream_->ReadPart(at);
  if (!at->ok() || !stream_->done()) return;
  error_ = sink_.OnStream(database_, stream_->key(), stream_->Take(), std::exchange(facts_, {}));
  stream_.reset();
}

RdbTemplates& RdbReader::templates() {
  if (templates_ == nullptr) templates_ = std::make_unique<RdbTemplates>();
  return *templates_;
}

void RdbReader::ReadTemplatePart(RdbCursor* at) {
  if (!templates_->ReadPart(at)) return;
  error_ = sink_.OnElements(database_, templates_->key(), ValueType::kHash, templates_->Texts(),
                            std::exchange(facts_, {}));
}

void RdbReader::ReadBitmap(std::string_view key, RdbCursor* at) {
  // SETBIT cannot make a longer string by default, and a few bytes of input could ask for any size.
  constexpr uint64_t kMaxBytes = uint64_t{512} << 20;
  std::string room;
  const uint64_t bytes = at->Length();
  const std::string_view roaring = at->String(&room);
  if (!at->ok()) return;
  if (bytes > kMaxBytes) return Refuse(key, "native bitmap of more than 512 MiB");
  std::string bitmap(bytes, '\0');
  if (!ExpandRoaring(roaring, bitmap)) return Fail("a corrupt native bitmap");
  error_ = sink_.OnString(database_, key, bitmap, std::exchange(facts_, {}));
}

// Reads the head of a collection, and all of it where that is one string.
void RdbReader::ReadElements(uint8_t type, std::string_view key, RdbCursor* at) {
  const Form form = *FormOf(type);
  const bool has_soonest =
      form.expiry == ExpiryPlace::kBefore || form.expiry == ExpiryPlace::kPacked;
  const int64_t soonest_ms = has_soonest ? at->Little<int64_t>() : 0;
  // Small collections are read without a reallocation.
  constexpr size_t kFirstTexts = 64;
  texts_.views()->reserve(kFirstTexts);
  if (form.expiry != ExpiryPlace::kNone) facts_.field_expiries.reserve(kFirstTexts / 2);
  if (form.unpack == nullptr || form.nodes) {
    const uint64_t parts = at->Length();
    if (!at->ok()) return;
    if (parts > RdbCursor::kMaxBytes) return Fail("an invalid collection length");
    collection_.emplace(Unfinished{type, std::string(key), parts * form.texts_each});
    collection_->soonest_ms = soonest_ms;
    if (parts == 0) Deliver(0);
    return;
  }
  std::string room;
  const std::string_view packed = at->String(&room);
  if (!at->ok()) return;
  if (!AddUnpacked(type, packed)) return Fail("a corrupt packed collection");
  collection_.emplace(Unfinished{type, std::string(key), 0});
  Deliver(0);
}

[[gnu::noinline]] bool RdbReader::AddUnpacked(uint8_t type, std::string_view packed) {
  RdbElements elements;
  if (!FormOf(type)->unpack(packed, &elements)) return false;
  for (const std::string_view text : elements.texts()) texts_.Add(texts_.Copy(text));
  return true;
}

// Reads elements, or nodes of elements, as many as are whole. Returns how many bytes they were.
[[gnu::flatten]] size_t RdbReader::ReadParts(std::string_view bytes) {
  constexpr uint64_t kPlainNode = 1;
  RdbCursor at(bytes);
  size_t read = 0;
  const uint8_t type = collection_->type;
  const Form form = *FormOf(type);
  const bool takes_parts = sink_.takes_parts_of(form.type);
  const bool only_strings =
      type == rdb::kListType || type == rdb::kSetType || type == rdb::kHashType;
  std::string room;
  for (; collection_->left > 0; --collection_->left, read = at.at()) {
    const bool first = !collection_->has_parts && form.type != ValueType::kList;
    const size_t max_texts = first ? kFirstPartTexts : kPartTexts;
    if (only_strings && texts_.size() < max_texts) {
      // This leaves a text for the rest of the loop.
      const size_t most = std::min(collection_->left - 1, max_texts - texts_.size());
      collection_->left -= AddShortStrings(most, &at, &texts_);
      read = at.at();
    }
    const bool between_elements = form.texts_each == 1 || collection_->left % 2 == 0;
    const bool full = texts_.size() >= max_texts || texts_.bytes() >= kPartBytes;
    if (full && between_elements && takes_parts) {
      Deliver(read);
      if (!error_.ok()) return 0;
    }
    std::optional<Expiry> expiry;
    if (form.expiry == ExpiryPlace::kBefore && between_elements) {
      expiry = rdb::TakeExpiryBefore(collection_->soonest_ms, &at);
    }
    const bool plain = type == rdb::kQuicklistType ? at.Length() == kPlainNode : !form.nodes;
    const bool score = form.type == ValueType::kSortedSet && !between_elements;
    const std::string_view text =
        score ? rdb::TakeScore(type, &at) : TakeString(&at, &room, &texts_);
    if (form.nodes && at.ok() && text.empty()) at.Fail("an empty list node");
    const bool ends_element = form.texts_each == 1 || !between_elements;
    if (form.expiry == ExpiryPlace::kBehind && ends_element) expiry = rdb::TakeExpiryBehind(&at);
    if (!at.ok()) break;
    if (expiry) facts_.field_expiries.push_back(*expiry);
    if (plain) {
      texts_.Add(text.data() == room.data() ? texts_.Copy(text) : text);
    } else if (!AddUnpacked(type, text)) {
      Fail("a corrupt list node", read);
      return 0;
    }
  }
  if (!at.fault().empty()) Fail(at.fault(), read);
  wanted_ = at.wanted() - (at.wanted() == 0 ? 0 : read);
  collection_->left == 0 ? Deliver(read) : texts_.Keep(bytes);
  return error_.ok() ? read : 0;
}

[[gnu::noinline]] void RdbReader::Deliver(size_t ahead) {
  const uint8_t type = collection_->type;
  const Form form = *FormOf(type);
  std::vector<std::string_view>& texts = *texts_.views();
  if (form.expiry == ExpiryPlace::kPacked &&
      !rdb::SplitOffExpiries(form.texts_each, &texts, &facts_.field_expiries))
    return Fail("a field without a valid expiry");
  if (texts.size() % form.texts_each != 0) return Fail("a field without a value", ahead);
  std::vector<double> scores;
  if (form.type == ValueType::kSortedSet &&
      !rdb::AreScores(texts, type != rdb::kSortedSetType, &scores)) {
    return Fail("a score that is not a number", ahead);
  }
  const std::string& key = collection_->key;
  if (collection_->left != 0) {
    collection_->has_parts = true;
    error_.Update(sink_.OnPart(database_, key, form.type, texts, facts_));
    texts_.Clear();
    return facts_.field_expiries.clear();
  }
  // Some releases leave keys without elements behind.
  texts.empty() && !collection_->has_parts
      ? sink_.OnEmpty(key)
      : error_.Update(sink_.OnElements(database_, key, form.type, texts, facts_));
  texts_.Clear();
  collection_.reset();
  facts_ = {};
}

bool TakePayloadFooter(std::string_view* payload, bool any_version, int* version) {
  constexpr size_t kFooter = sizeof(uint16_t) + sizeof(uint64_t);
  if (payload->size() < kFooter) return false;
  uint16_t number = 0;
  uint64_t crc = 0;
  std::memcpy(&number, payload->data() + payload->size() - kFooter, sizeof(number));
  std::memcpy(&crc, payload->data() + payload->size() - sizeof(crc), sizeof(crc));
  const bool known = rdb::IsKnownVersion(number);
  if (version != nullptr) *version = number;
  // Without a checksum there is a 0.
  const uint64_t found = Crc64(0, payload->substr(0, payload->size() - sizeof(crc)));
  payload->remove_suffix(kFooter);
  return (known || any_version) && (crc == 0 || crc == found);
}

PayloadError ReadDumpPayload(std::string_view payload, RdbSink* sink, std::string* why) {
  int version = 0;
  if (!TakePayloadFooter(&payload, sink->tries_any_version(), &version) || payload.empty())
    return PayloadError::kChecksum;
  const auto type = static_cast<uint8_t>(payload[0]);
  // Without this, the reader would take the payload for other items of a file.
  if (type >= rdb::kRedisNoEviction) return PayloadError::kFormat;
  RdbReader reader(sink);
  reader.redis_only_ =
      version >= rdb::kFirstRedisOnlyVersion && version < rdb::kFirstValkeyOnlyVersion;
  reader.stage_ = RdbReader::Stage::kItems;
  reader.is_payload_ = true;
  const absl::Status read = reader.Feed(payload);
  if (why != nullptr) *why = std::string(read.message());
  if (absl::IsUnimplemented(read)) return PayloadError::kType;
  return read.ok() && reader.between_items() ? PayloadError::kNone : PayloadError::kFormat;
}

}  // namespace gossamer
