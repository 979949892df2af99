// The commands that take a string for a row of bits, the first being the highest of the first byte.
// SOURCE: Valkey 9.1, bitops.c setbitCommand() and its neighbours.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/table/families.h"
#include "core/commands/util/byte_loops.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

constexpr std::string_view kBadOffset = "ERR bit offset is not an integer or out of range";

bool BitAt(std::string_view bytes, uint64_t offset) {
  const uint64_t byte = offset / 8;
  return byte < bytes.size() && (static_cast<uint8_t>(bytes[byte]) >> (7 - offset % 8) & 1) != 0;
}

void SetBitAt(std::span<char> bytes, uint64_t offset, bool bit) {
  char& byte = bytes[offset / 8];
  const auto mask = static_cast<uint8_t>(0x80 >> (offset % 8));
  const auto old = static_cast<uint8_t>(byte);
  byte = static_cast<char>(bit ? old | mask : old & ~mask);
}

// The string of a key, or an empty one. ok() is false after WRONGTYPE.
class Bits {
 public:
  enum class Use : uint8_t { kRead, kWrite };
  Bits(Call& call, const Key& key, Use use = Use::kRead) : call_(call), key_(key) {
    entry_ = FindToWrite(call, key);
    if (use == Use::kRead) CountRead(call, key, entry_ != nullptr);
    ok_ = entry_ == nullptr || entry_->type() == ValueType::kString;
    if (!ok_) call.reply.Error(kWrongType);
  }
  bool ok() const { return ok_; }
  bool present() const { return entry_ != nullptr; }
  std::string_view bytes() const {
    return entry_ == nullptr ? std::string_view() : entry_->value();
  }
  // Returns the string, at least so long, for a change of `bits` bits from `offset` on.
  std::span<char> Change(uint64_t least_bytes, uint64_t offset, uint64_t bits) {
    if (entry_ == nullptr) {
      entry_ = PutString(call_, key_, nullptr, std::string(least_bytes, '\0'), {});
    } else {
      const size_t size = std::max<size_t>(entry_->value().size(), least_bytes);
      entry_ = call_.data.keys.Resize(call_.session.database, key_, entry_, size,
                                      {{offset / 8, (offset + bits + 7) / 8}});
    }
    entry_->set_form(StringForm::kEdited);
    return entry_->mutable_value();
  }

 private:
  Call& call_;
  const Key& key_;
  Entry* entry_ = nullptr;
  bool ok_ = true;
};

// Reads the offset of a bit. `#3` is the third field of `width` bits.
std::optional<uint64_t> ReadOffset(Call& call, std::string_view word, int64_t width) {
  const bool by_field = width != 0 && word.starts_with("#");
  std::optional<int64_t> offset = ParseInteger(word.substr(by_field ? 1 : 0));
  if (offset && by_field && __builtin_mul_overflow(*offset, width, &*offset)) offset.reset();
  if (offset && *offset >= 0 && static_cast<uint64_t>(*offset) / 8 < MostStringBytes(call)) {
    return static_cast<uint64_t>(*offset);
  }
  call.reply.Error(kBadOffset);
  return std::nullopt;
}

// ---- One bit ----

void SetBit(Call& call) {
  const std::optional<uint64_t> offset = ReadOffset(call, call.words[2], 0);
  if (!offset) return;
  if (call.words[3] != "0" && call.words[3] != "1") {
    return call.reply.Error("ERR bit is not an integer or out of range");
  }
  Bits bits(call, call.keys[0], Bits::Use::kWrite);
  if (!bits.ok()) return;
  const bool before = BitAt(bits.bytes(), *offset);
  const bool after = call.words[3] == "1";
  call.reply.Integer(before ? 1 : 0);
  if (before == after && *offset / 8 < bits.bytes().size()) return;
  SetBitAt(bits.Change(*offset / 8 + 1, *offset, 1), *offset, after);
  Changed(call);
}

void GetBit(Call& call) {
  const std::optional<uint64_t> offset = ReadOffset(call, call.words[2], 0);
  if (!offset) return;
  const Bits bits(call, call.keys[0]);
  if (bits.ok()) call.reply.Integer(BitAt(bits.bytes(), *offset) ? 1 : 0);
}

// ---- Ranges ----

// Bits from `begin` on, up to `end`.
struct BitRange {
  uint64_t begin = 0;
  uint64_t end = 0;
};

// What BITCOUNT and BITPOS say of a range, from word `at` on: [start [end [BYTE|BIT]]].
struct RangeWords {
  std::optional<int64_t> start;
  std::optional<int64_t> end;
  bool in_bits = false;
};

bool ReadRangeWords(Call& call, size_t at, RangeWords* range) {
  const size_t given = call.words.size() - at;
  if (given > 3) {
    call.reply.Error(kSyntaxError);
    return false;
  }
  if (given >= 1) range->start = ParseInteger(call.words[at]);
  if (given >= 1 && !range->start) return Reject(call, kNotInteger);
  if (given == 3) {
    range->in_bits = IsWord(call.words[at + 2], "bit");
    if (!range->in_bits && !IsWord(call.words[at + 2], "byte")) return Reject(call, kSyntaxError);
  }
  if (given >= 2) range->end = ParseInteger(call.words[at + 1]);
  return given < 2 || range->end || Reject(call, kNotInteger);
}

// BITCOUNT takes ends that are both before the string for a range only in their order.
BitRange RangeOf(const RangeWords& words, size_t bytes, bool strict) {
  const auto size = static_cast<int64_t>(words.in_bits ? bytes * 8 : bytes);
  int64_t start = words.start.value_or(0);
  int64_t end = words.end.value_or(size - 1);
  if (strict && start < 0 && end < 0 && start > end) return {};
  if (start < 0) start = std::max<int64_t>(start + size, 0);
  if (end < 0) end = std::max<int64_t>(end + size, 0);
  end = std::min(end, size - 1);
  if (start > end) return {};
  const uint64_t unit = words.in_bits ? 1 : 8;
  return {static_cast<uint64_t>(start) * unit, (static_cast<uint64_t>(end) + 1) * unit};
}

uint64_t CountBits(std::string_view bytes, BitRange range) {
  uint64_t count = 0;
  uint64_t at = range.begin;
  for (; at < range.end && at % 8 != 0; ++at) count += BitAt(bytes, at) ? 1 : 0;
  const size_t whole_bytes = (range.end - at) / 8;
  count += CountSetBits(bytes.substr(at / 8, whole_bytes));
  at += 8 * whole_bytes;
  for (; at < range.end; ++at) count += BitAt(bytes, at) ? 1 : 0;
  return count;
}

void BitCount(Call& call) {
  RangeWords words;
  if (!ReadRangeWords(call, 2, &words)) return;
  const Bits bits(call, call.keys[0]);
  if (!bits.ok()) return;
  const BitRange range = RangeOf(words, bits.bytes().size(), true);
  call.reply.Integer(static_cast<int64_t>(CountBits(bits.bytes(), range)));
}

void BitPos(Call& call) {
  if (call.words[2] != "0" && call.words[2] != "1") {
    const bool number = ParseInteger(call.words[2]).has_value();
    return call.reply.Error(number ? "ERR The bit argument must be 1 or 0." : kNotInteger);
  }
  const bool wanted = call.words[2] == "1";
  RangeWords words;
  if (!ReadRangeWords(call, 3, &words)) return;
  const Bits bits(call, call.keys[0]);
  if (!bits.ok()) return;
  if (!bits.present()) return call.reply.Integer(wanted ? -1 : 0);
  const BitRange range = RangeOf(words, bits.bytes().size(), false);
  const auto skipped = static_cast<char>(wanted ? 0x00 : 0xff);
  for (uint64_t at = range.begin; at < range.end; ++at) {
    if (at % 8 == 0)
      at += 8 * CountLeading(bits.bytes().substr(at / 8, (range.end - at) / 8), skipped);
    if (at < range.end && BitAt(bits.bytes(), at) == wanted)
      return call.reply.Integer(static_cast<int64_t>(at));
  }
  // Without an end there are more zeros behind the string.
  const bool open = !wanted && !words.end && range.end > range.begin;
  call.reply.Integer(open ? static_cast<int64_t>(range.end) : -1);
}

// ---- Several strings ----

// The first four are as in ByteOperation. Only Redis has the others.
enum class BitOperation : uint8_t { kAnd, kOr, kXor, kNot, kDiff, kDiff1, kAndor, kOne };

// DIFF keeps the bits that only the first source has, DIFF1 those that only the others have, ANDOR
// those that both sides have, and ONE those that exactly one source has.
void CombineAsRedis(BitOperation operation, std::span<const std::string_view> sources,
                    std::span<char> result) {
  const auto byte_of = [](std::string_view source, size_t at) -> unsigned {
    return at < source.size() ? static_cast<uint8_t>(source[at]) : 0;
  };
  for (size_t at = 0; at < result.size(); ++at) {
    const unsigned first = byte_of(sources[0], at);
    unsigned others = 0;
    unsigned repeated = 0;
    for (const std::string_view source : sources.subspan(1)) {
      repeated |= (first | others) & byte_of(source, at);
      others |= byte_of(source, at);
    }
    result[at] =
        static_cast<char>(operation == BitOperation::kDiff    ? first & ~others
                          : operation == BitOperation::kDiff1 ? others & ~first
                          : operation == BitOperation::kAndor ? first & others
                                                              : (first | others) & ~repeated);
  }
}

// `result` begins as a copy of the longest source. The others count as padded with zeros.
void Combine(BitOperation operation, std::span<const std::string_view> sources,
             const std::string_view* longest, std::span<char> result) {
  if (operation > BitOperation::kNot) return CombineAsRedis(operation, sources, result);
  size_t shortest = result.size();
  for (const std::string_view& source : sources) {
    if (&source == longest && operation != BitOperation::kNot) continue;
    CombineBytes(static_cast<ByteOperation>(operation), source, result.data());
    shortest = std::min(shortest, source.size());
  }
  if (operation == BitOperation::kAnd) std::ranges::fill(result.subspan(shortest), '\0');
}

// BITOP operation target source ...
void BitOp(Call& call) {
  const auto& names = kNamesOf<BitOperation>;
  const auto name = std::ranges::find_if(
      names, [&call](std::string_view one) { return IsWord(call.words[1], one); });
  const auto operation = static_cast<BitOperation>(name - names.begin());
  if (operation > (call.session.replays() ? BitOperation::kOne : BitOperation::kNot)) {
    return call.reply.Error(kSyntaxError);
  }
  const bool inverts = operation == BitOperation::kNot;
  if (inverts && call.keys.size() != 2) {
    return call.reply.Error("ERR BITOP NOT must be called with a single source key.");
  }
  std::vector<std::string_view> sources;
  bool reads_target = false;
  for (const Key& key : call.keys.subspan(1)) {
    const Bits bits(call, key);
    if (!bits.ok()) return;
    sources.push_back(bits.bytes());
    reads_target = reads_target || key.text == call.keys[0].text;
  }
  const std::string_view* const longest =
      &*std::ranges::max_element(sources, {}, &std::string_view::size);
  const Key& to = call.keys[0];
  Entry* old = Peek(call, call.session.database, to);
  call.reply.Integer(static_cast<int64_t>(longest->size()));
  if (longest->empty() && old == nullptr) return;
  Changed(call);
  if (longest->empty()) return Remove(call, to, old);
  if (reads_target) {
    std::string result(*longest);
    Combine(operation, sources, longest, result);
    return PutString(call, to, old, result, {})->set_form(StringForm::kEdited);
  }
  Entry* const target = PutString(call, to, old, *longest, {});
  Combine(operation, sources, longest, target->mutable_value());
  target->set_form(StringForm::kEdited);
}

// ---- BITFIELD ----

enum class Overflow : uint8_t { kWrap, kSaturate, kFail };

struct FieldStep {
  enum class Kind : uint8_t { kGet, kSet, kAdd };
  Kind kind = Kind::kGet;
  bool is_signed = false;
  int bits = 0;
  uint64_t offset = 0;
  int64_t value = 0;
  Overflow overflow = Overflow::kWrap;
};

int64_t ReadField(std::string_view bytes, const FieldStep& step) {
  uint64_t value = 0;
  for (int i = 0; i < step.bits; ++i) {
    value = value << 1 | (BitAt(bytes, step.offset + static_cast<uint64_t>(i)) ? 1 : 0);
  }
  const int unused = 64 - step.bits;
  return step.is_signed ? static_cast<int64_t>(value << unused) >> unused
                        : static_cast<int64_t>(value);
}

// Returns what SET or INCRBY would store without an overflow.
__int128 WantedValue(const FieldStep& step, int64_t before) {
  if (step.kind == FieldStep::Kind::kAdd) return static_cast<__int128>(before) + step.value;
  // For an unsigned field, a negative value is a large one.
  if (!step.is_signed) return static_cast<uint64_t>(step.value);
  return step.value;
}

// Brings a number into the range of the field. Returns nothing where that fails.
std::optional<int64_t> Fit(const FieldStep& step, __int128 value) {
  const __int128 one = 1;
  const __int128 least = step.is_signed ? -(one << (step.bits - 1)) : 0;
  const __int128 most = (one << (step.is_signed ? step.bits - 1 : step.bits)) - 1;
  if (value >= least && value <= most) return static_cast<int64_t>(value);
  if (step.overflow == Overflow::kFail) return std::nullopt;
  if (step.overflow == Overflow::kSaturate) {
    return static_cast<int64_t>(value < least ? least : most);
  }
  const int unused = 64 - step.bits;
  const auto low = static_cast<uint64_t>(value) << unused;
  return step.is_signed ? static_cast<int64_t>(low) >> unused : static_cast<int64_t>(low >> unused);
}

bool ReadFieldType(Call& call, std::string_view word, FieldStep* step) {
  step->is_signed = word.starts_with("i");
  const std::optional<int64_t> bits =
      step->is_signed || word.starts_with("u") ? ParseInteger(word.substr(1)) : std::nullopt;
  if (bits && *bits >= 1 && *bits <= (step->is_signed ? 64 : 63)) {
    step->bits = static_cast<int>(*bits);
    return true;
  }
  call.reply.Error(
      "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but "
      "i64 is.");
  return false;
}

// Reads OVERFLOW WRAP|SAT|FAIL. Returns false after an error reply.
bool ReadOverflow(Call& call, std::string_view word, Overflow* overflow) {
  if (IsWord(word, "wrap")) {
    *overflow = Overflow::kWrap;
  } else if (IsWord(word, "sat")) {
    *overflow = Overflow::kSaturate;
  } else if (IsWord(word, "fail")) {
    *overflow = Overflow::kFail;
  } else {
    call.reply.Error("ERR Invalid OVERFLOW type specified");
    return false;
  }
  return true;
}

// Returns what is to be done, or nothing after an error reply.
std::optional<std::vector<FieldStep>> ReadSteps(Call& call) {
  std::vector<FieldStep> steps;
  Overflow overflow = Overflow::kWrap;
  for (size_t at = 2; at < call.words.size();) {
    const std::string_view word = call.words[at];
    const size_t left = call.words.size() - at - 1;
    if (IsWord(word, "overflow") && left >= 1) {
      if (!ReadOverflow(call, call.words[at + 1], &overflow)) return std::nullopt;
      at += 2;
      continue;
    }
    FieldStep step;
    step.overflow = overflow;
    step.kind = IsWord(word, "set")      ? FieldStep::Kind::kSet
                : IsWord(word, "incrby") ? FieldStep::Kind::kAdd
                                         : FieldStep::Kind::kGet;
    const size_t size = step.kind == FieldStep::Kind::kGet ? 2 : 3;
    if ((step.kind == FieldStep::Kind::kGet && !IsWord(word, "get")) || left < size) {
      call.reply.Error(kSyntaxError);
      return std::nullopt;
    }
    if (!ReadFieldType(call, call.words[at + 1], &step)) return std::nullopt;
    const auto offset = ReadOffset(call, call.words[at + 2], step.bits);
    if (!offset) return std::nullopt;
    step.offset = *offset;
    if (size == 3) {
      const std::optional<int64_t> value = ParseInteger(call.words[at + 3]);
      if (!value) {
        call.reply.Error(kNotInteger);
        return std::nullopt;
      }
      step.value = *value;
    }
    steps.push_back(step);
    at += size + 1;
  }
  return steps;
}

// BITFIELD and BITFIELD_RO.
void BitField(Call& call) {
  const auto steps = ReadSteps(call);
  if (!steps) return;
  const auto reads = [](const FieldStep& step) { return step.kind == FieldStep::Kind::kGet; };
  const bool writes = !std::all_of(steps->begin(), steps->end(), reads);
  if (writes && !call.command.Has(CommandFlag::kWrite)) {
    return call.reply.Error("ERR BITFIELD_RO only supports the GET subcommand");
  }
  Bits bits(call, call.keys[0], writes ? Bits::Use::kWrite : Bits::Use::kRead);
  if (!bits.ok()) return;
  // The string gets as long as the last change needs it, also where that fails in the end.
  uint64_t needed = 0;
  for (const FieldStep& step : *steps) {
    if (!reads(step))
      needed = std::max(needed, (step.offset + static_cast<uint64_t>(step.bits) + 7) / 8);
  }
  const bool grows = needed > bits.bytes().size();
  if (grows) bits.Change(needed, 0, 0);
  call.reply.Array(steps->size());
  for (const FieldStep& step : *steps) {
    const int64_t before = ReadField(bits.bytes(), step);
    if (reads(step)) {
      call.reply.Integer(before);
      continue;
    }
    const bool adds = step.kind == FieldStep::Kind::kAdd;
    const std::optional<int64_t> after = Fit(step, WantedValue(step, before));
    if (!after) {
      call.reply.Null();
      continue;
    }
    call.reply.Integer(adds ? *after : before);
    if (*after == before && !grows) continue;
    const std::span<char> bytes =
        bits.Change(needed, step.offset, static_cast<uint64_t>(step.bits));
    for (int i = 0; i < step.bits; ++i) {
      SetBitAt(bytes, step.offset + static_cast<uint64_t>(i),
               (static_cast<uint64_t>(*after) >> (step.bits - 1 - i) & 1) != 0);
    }
    Changed(call);
  }
  if (grows && call.changes == 0) Changed(call);
  if (call.changes != 0) NoteKeyEvent(call, KeyEventKind::kString, "setbit", call.keys[0].text);
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kBitmapCommands[] = {
    {"bitcount", -2, kReadOnly, kBitmap, "2.6.0", BitCount,
     "Counts the bits that are set.", {KeyAt(1, kRead | kAccess)}},
    {"bitfield", -2, kWrite | kDenyOom, kBitmap, "3.2.0", BitField,
     "Reads and writes integer fields of any width in a string.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate | kVariableFlags)}},
    {"bitfield_ro", -2, kReadOnly | kFast, kBitmap, "6.0.0", BitField,
     "Reads integer fields of any width in a string.",
     {KeyAt(1, kRead | kAccess)}},
    {"bitop", -4, kWrite | kDenyOom, kBitmap, "2.6.0", BitOp,
     "Stores the result of a bitwise operation on strings.",
     {{KeyAt(2, kOverwrite | kUpdate), KeysFrom(3, kRead | kAccess)}}},
    {"bitpos", -3, kReadOnly, kBitmap, "2.8.7", BitPos,
     "Finds the first bit that is 1, or 0.", {KeyAt(1, kRead | kAccess)}},
    {"getbit", 3, kReadOnly | kFast, kBitmap, "2.2.0", GetBit,
     "Returns a bit.", {KeyAt(1, kRead | kAccess)}},
    {"setbit", 4, kWrite | kDenyOom, kBitmap, "2.2.0", SetBit,
     "Sets a bit.",
     {KeyAt(1, kReadWrite | kAccess | kUpdate)}},
};
// clang-format on

}  // namespace

std::span<const Command> BitmapCommands() { return kBitmapCommands; }

}  // namespace gossamer
