#include "core/commands/util/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

#include "core/commands/util/byte_loops.h"

namespace gossamer {
namespace {

constexpr std::string_view kMagic = "HYLL";
constexpr size_t kEncodingAt = 4;
constexpr int kIndexBits = 14;
constexpr int kHashBits = 64 - kIndexBits;
constexpr uint8_t kStaleCount = 0x80;  // in the last byte of the count

constexpr uint64_t kHashSeed = 0xadc83b19;

// MurmurHash64A by A. Appleby, who gave it to the public domain.
uint64_t Murmur(std::string_view text) {
  constexpr uint64_t kFactor = 0xc6a4a7935bd1e995;
  uint64_t hash = kHashSeed ^ (text.size() * kFactor);
  const auto mix = [&hash](uint64_t word) {
    word *= kFactor;
    word ^= word >> 47;
    hash ^= word * kFactor;
    hash *= kFactor;
  };
  for (; text.size() >= 8; text.remove_prefix(8)) {
    uint64_t word = 0;
    std::memcpy(&word, text.data(), 8);
    mix(word);
  }
  if (!text.empty()) {
    uint64_t rest = 0;
    std::memcpy(&rest, text.data(), text.size());
    hash = (hash ^ rest) * kFactor;
  }
  hash ^= hash >> 47;
  hash *= kFactor;
  return hash ^ (hash >> 47);
}

// ---- Sparse ones ----

// A RegisterRun is one or two bytes of a sparse HyperLogLog: so many registers with one value.
struct RegisterRun {
  uint8_t value = 0;
  uint32_t length = 0;
  size_t bytes = 1;
};

constexpr uint8_t kMaxSparseValue = 32;
constexpr uint32_t kLongestValueRun = 4;
constexpr uint32_t kLongestShortGap = 64;

// Returns nothing at the end, and if a run is cut.
std::optional<RegisterRun> RunAt(std::string_view bytes, size_t at) {
  if (at >= bytes.size()) return std::nullopt;
  const auto first = static_cast<uint8_t>(bytes[at]);
  if ((first & 0x80) != 0) {
    return RegisterRun{static_cast<uint8_t>(((first >> 2) & 0x1f) + 1), (first & 3u) + 1, 1};
  }
  if ((first & 0x40) == 0) return RegisterRun{0, (first & 0x3fu) + 1, 1};
  if (at + 1 >= bytes.size()) return std::nullopt;
  return RegisterRun{0, ((first & 0x3fu) << 8 | static_cast<uint8_t>(bytes[at + 1])) + 1, 2};
}

void AppendRun(std::string* to, uint8_t value, uint32_t length) {
  if (length == 0) return;
  if (value != 0) {
    to->push_back(static_cast<char>(0x80 | (value - 1) << 2 | static_cast<int>(length - 1)));
  } else if (length <= kLongestShortGap) {
    to->push_back(static_cast<char>(length - 1));
  } else {
    to->push_back(static_cast<char>(0x40 | (length - 1) >> 8));
    to->push_back(static_cast<char>((length - 1) & 0xff));
  }
}

// Joins neighbours with one value, from the run at `at` on. It looks at five of them, as Valkey
// does, so that both write the same bytes.
void JoinRuns(std::string* bytes, size_t at) {
  for (int looked = 0; looked < 5; ++looked) {
    const auto run = RunAt(*bytes, at);
    if (!run) return;
    const auto next = RunAt(*bytes, at + run->bytes);
    const bool joins = next && run->value != 0 && next->value == run->value &&
                       run->length + next->length <= kLongestValueRun;
    if (!joins) {
      at += run->bytes;
      continue;
    }
    std::string joined;
    AppendRun(&joined, run->value, run->length + next->length);
    bytes->replace(at, 2, joined);
  }
}

// Calls visit(value, index, length) for each run. Returns false if they are not 16384 registers.
template <class Visit>
bool ForEachRun(std::string_view bytes, Visit visit) {
  uint32_t index = 0;
  size_t at = kHllHeaderBytes;
  while (at < bytes.size()) {
    const auto run = RunAt(bytes, at);
    if (!run || run->length > kRegisters - index) return false;
    visit(run->value, index, run->length);
    index += run->length;
    at += run->bytes;
  }
  return index == kRegisters;
}

// Where a run begins.
struct RunCursor {
  size_t at = kHllHeaderBytes;
  size_t previous = kHllHeaderBytes;
  uint32_t index = 0;
};

// Advances to the run that has the register, or to the end. It has no branch on the kind of a run,
// which the processor could not predict.
RunCursor SeekRun(std::string_view bytes, uint32_t index, RunCursor cursor) {
  while (cursor.at < bytes.size()) {
    const uint32_t first = static_cast<uint8_t>(bytes[cursor.at]);
    uint32_t length = first & (0x3fu >> (first >> 7 << 2));
    size_t next = cursor.at + 1;
    if (first >> 6 == 1) {
      if (next == bytes.size()) break;
      length = length << 8 | static_cast<uint8_t>(bytes[next++]);
    }
    if (index <= cursor.index + length) break;
    cursor = {next, cursor.at, cursor.index + length + 1};
  }
  return cursor;
}

// ---- The estimate ----

double Sigma(double x) {
  if (x == 1) return std::numeric_limits<double>::infinity();
  double power = 1;
  double sum = x;
  double before = 0;
  do {
    x *= x;
    before = sum;
    sum += x * power;
    power += power;
  } while (before != sum);
  return sum;
}

double Tau(double x) {
  if (x == 0 || x == 1) return 0;
  double power = 1;
  double sum = 1 - x;
  double before = 0;
  do {
    x = std::sqrt(x);
    before = sum;
    power *= 0.5;
    sum -= std::pow(1 - x, 2) * power;
  } while (before != sum);
  return sum / 3;
}

}  // namespace

RegisterFloor FloorOf(std::string_view element) {
  const uint64_t hash = Murmur(element);
  // The bit above the hash ends the longest run.
  const uint64_t rest = (hash >> kIndexBits) | uint64_t{1} << kHashBits;
  return {static_cast<uint32_t>(hash & (kRegisters - 1)),
          static_cast<uint8_t>(std::countr_zero(rest) + 1)};
}

std::string EmptyHll() {
  std::string bytes(kMagic);
  bytes.resize(kHllHeaderBytes);
  bytes[kEncodingAt] = 1;
  AppendRun(&bytes, 0, kRegisters);
  return bytes;
}

bool IsHll(std::string_view bytes) {
  if (bytes.size() < kHllHeaderBytes || !bytes.starts_with(kMagic)) return false;
  const char encoding = bytes[kEncodingAt];
  return encoding == 1 || (encoding == 0 && bytes.size() == kDenseHllBytes);
}

bool IsDense(std::string_view bytes) { return bytes[kEncodingAt] == 0; }

uint8_t DenseRegister(std::string_view bytes, uint32_t index) {
  const size_t at = kHllHeaderBytes + index * 6 / 8;
  const unsigned shift = index * 6 % 8;
  const unsigned low = static_cast<uint8_t>(bytes[at]);
  const unsigned high = at + 1 < bytes.size() ? static_cast<uint8_t>(bytes[at + 1]) : 0;
  return static_cast<uint8_t>((low | high << 8) >> shift & 63);
}

void SetDenseRegister(std::span<char> bytes, RegisterFloor floor) {
  const size_t at = kHllHeaderBytes + floor.index * 6 / 8;
  const unsigned shift = floor.index * 6 % 8;
  const auto put = [&](size_t where, unsigned mask, unsigned bits) {
    const unsigned old = static_cast<uint8_t>(bytes[where]);
    bytes[where] = static_cast<char>((old & ~mask) | bits);
  };
  put(at, (63u << shift) & 0xff, (unsigned{floor.value} << shift) & 0xff);
  if (shift > 2) put(at + 1, 63u >> (8 - shift), unsigned{floor.value} >> (8 - shift));
}

std::optional<std::string> ToDense(std::string_view bytes) {
  if (IsDense(bytes)) return std::string(bytes);
  std::string dense(bytes.substr(0, kHllHeaderBytes));
  dense.resize(kDenseHllBytes);
  dense[kEncodingAt] = 0;
  const bool whole = ForEachRun(bytes, [&](uint8_t value, uint32_t index, uint32_t length) {
    for (uint32_t i = 0; value != 0 && i < length; ++i) {
      SetDenseRegister(dense, {index + i, value});
    }
  });
  if (!whole) return std::nullopt;
  return dense;
}

std::optional<bool> RaiseSparse(std::string* bytes, RegisterFloor floor, size_t most_bytes) {
  const auto [at, before, first] = SeekRun(*bytes, floor.index, {});
  const std::optional<RegisterRun> run = RunAt(*bytes, at);
  if (!run) return std::nullopt;
  if (run->value >= floor.value) return false;
  const RunCursor end = SeekRun(*bytes, kRegisters, {at, before, first});
  if (end.at != bytes->size() || end.index != kRegisters) return std::nullopt;
  std::string runs;
  if (floor.value <= kMaxSparseValue) {
    AppendRun(&runs, run->value, floor.index - first);
    AppendRun(&runs, floor.value, 1);
    AppendRun(&runs, run->value, first + run->length - 1 - floor.index);
  }
  const bool longer = runs.size() > run->bytes;
  if (runs.empty() || (longer && bytes->size() + runs.size() - run->bytes > most_bytes)) {
    std::optional<std::string> dense = ToDense(*bytes);
    if (!dense) return std::nullopt;
    SetDenseRegister(*dense, floor);
    *bytes = std::move(*dense);
    return true;
  }
  bytes->replace(at, run->bytes, runs);
  JoinRuns(bytes, before);
  return true;
}

bool MergeRegisters(std::string_view bytes, Registers* registers) {
  if (IsDense(bytes)) {
    RaiseToSixBitValues(&bytes[kHllHeaderBytes], *registers);
    return true;
  }
  return ForEachRun(bytes, [registers](uint8_t value, uint32_t index, uint32_t length) {
    for (uint32_t i = index; value != 0 && i < index + length; ++i) {
      (*registers)[i] = std::max((*registers)[i], value);
    }
  });
}

void SetDenseRegisters(std::span<char> bytes, const Registers& registers) {
  PackSixBitValues(registers, &bytes[kHllHeaderBytes]);
}

uint64_t EstimateCount(const Registers& registers) {
  std::array<uint32_t, 64> with{};  // registers by their value
  // With one histogram, each increment would wait for the one before.
  std::array<std::array<uint32_t, 64>, 8> lanes{};
  for (size_t at = 0; at < kRegisters; at += lanes.size()) {
    uint64_t word = 0;
    std::memcpy(&word, &registers[at], sizeof(word));
    if (word == 0) continue;
#pragma GCC unroll 8
    for (size_t i = 0; i < 8; ++i) ++lanes[i][word >> (8 * i) & 63];
  }
  with[0] = kRegisters;
  for (size_t value = 1; value < with.size(); ++value) {
    for (const auto& lane : lanes) with[value] += lane[value];
    with[0] -= with[value];
  }
  constexpr double kAll = kRegisters;
  constexpr double kBias = 0.721347520444481703680;  // 1 / (2 ln 2)
  double sum = kAll * Tau((kAll - with[kHashBits + 1]) / kAll);
  for (int value = kHashBits; value >= 1; --value) {
    sum += with[static_cast<size_t>(value)];
    sum *= 0.5;
  }
  sum += kAll * Sigma(with[0] / kAll);
  return static_cast<uint64_t>(std::llround(kBias * kAll * kAll / sum));
}

std::optional<uint64_t> CachedCount(std::string_view bytes) {
  uint64_t count = 0;
  for (size_t i = 0; i < 8; ++i) {
    count |= uint64_t{static_cast<uint8_t>(bytes[kCountAt + i])} << (8 * i);
  }
  if ((count >> 56 & kStaleCount) != 0) return std::nullopt;
  return count;
}

void CacheCount(std::span<char> bytes, uint64_t count) {
  for (size_t i = 0; i < 8; ++i) bytes[kCountAt + i] = static_cast<char>(count >> (8 * i) & 0xff);
}

void ForgetCount(std::span<char> bytes) {
  char& last = bytes[kCountAt + 7];
  last = static_cast<char>(static_cast<uint8_t>(last) | kStaleCount);
}

std::optional<std::string> SparseText(std::string_view bytes) {
  std::string text;
  const bool whole = ForEachRun(bytes, [&text](uint8_t value, uint32_t, uint32_t length) {
    const std::string size = std::to_string(length);
    const char gap = length > kLongestShortGap ? 'Z' : 'z';
    text += value != 0 ? "v:" + std::to_string(value) + "," + size : gap + (":" + size);
    text += ' ';
  });
  if (!whole) return std::nullopt;
  if (!text.empty()) text.pop_back();
  return text;
}

}  // namespace gossamer
