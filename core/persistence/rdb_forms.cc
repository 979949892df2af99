#include "core/persistence/rdb_forms.h"

#include <charconv>
#include <cmath>
#include <cstring>
#include <utility>

#include "core/base/integer_text.h"
#include "core/persistence/rdb_format.h"

namespace gossamer::rdb {
namespace {

constexpr size_t kScoreBytes = 8;

}  // namespace

bool AreScores(std::span<std::string_view> texts, bool decimal, std::vector<double>* room) {
  if (decimal) room->resize(texts.size() / 2);
  for (size_t i = 1; i < texts.size(); i += 2) {
    std::string_view& text = texts[i];
    if (decimal) {
      double& parsed = (*room)[i / 2];
      const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), parsed);
      if (error != std::errc() || end != text.data() + text.size()) return false;
      text = {reinterpret_cast<const char*>(&parsed), kScoreBytes};
    }
    double score = 0;
    std::memcpy(&score, text.data(), kScoreBytes);
    if (std::isnan(score)) return false;
  }
  return true;
}

// Before Redis 4 a score was a decimal number behind its length, or one of three marks.
std::string_view TakeScore(uint8_t type, RdbCursor* at) {
  if (type == kSortedSetType) return at->Take(kScoreBytes);
  constexpr std::string_view kMarked[] = {"nan", "inf", "-inf"};
  constexpr uint8_t kFirstMark = 253;
  const uint8_t length = at->Byte();
  return length < kFirstMark ? at->Take(length) : kMarked[length - kFirstMark];
}

Expiry TakeExpiryBehind(RdbCursor* at) {
  const auto ms = at->Little<int64_t>();
  if (ms < -1) at->Fail("a field whose expiry is negative");
  return ms == -1 ? Expiry{} : Expiry{ms};
}

Expiry TakeExpiryBefore(int64_t soonest_ms, RdbCursor* at) {
  const uint64_t coded = at->Length();
  if (coded == 0) return {};
  // Redis subtracts without a sign, so the sum may wrap.
  const auto ms = static_cast<int64_t>(static_cast<uint64_t>(soonest_ms) + coded - 1);
  if (ms < 0) at->Fail("a field whose expiry is negative");
  return {ms};
}

bool SplitOffExpiries(size_t texts_each, std::vector<std::string_view>* texts,
                      std::vector<Expiry>* expiries) {
  const std::vector<std::string_view> all = std::exchange(*texts, {});
  std::span rest = all;
  for (; rest.size() > texts_each; rest = rest.subspan(texts_each + 1)) {
    const int64_t ms = ParseInteger(rest[texts_each]).value_or(-1);
    if (ms < 0) return false;
    texts->append_range(rest.first(texts_each));
    expiries->push_back(ms == 0 ? Expiry{} : Expiry{ms});
  }
  return rest.empty();
}

std::optional<Form> FormOf(uint8_t type) {
  switch (type) {
    case kListType:
      return Form{ValueType::kList, nullptr, 1};
    case kSetType:
      return Form{ValueType::kSet, nullptr, 1};
    case kHashType:
      return Form{ValueType::kHash, nullptr, 2};
    case kIntsetSetType:
      return Form{ValueType::kSet, ReadIntset, 1};
    case kListpackSetType:
      return Form{ValueType::kSet, ReadListpack, 1};
    case kListpackHashType:
      return Form{ValueType::kHash, ReadListpack, 2};
    case kSortedSetType:
    case kDecimalSortedSetType:
      return Form{ValueType::kSortedSet, nullptr, 2};
    case kListpackSortedSetType:
      return Form{ValueType::kSortedSet, ReadListpack, 2};
    case kQuicklistType:
      return Form{ValueType::kList, ReadListpack, 1, true};
    case kZipmapHashType:
      return Form{ValueType::kHash, ReadZipmap, 2};
    case kZiplistHashType:
      return Form{ValueType::kHash, ReadZiplist, 2};
    case kZiplistSortedSetType:
      return Form{ValueType::kSortedSet, ReadZiplist, 2};
    case kZiplistType:
    case kZiplistsType:
      return Form{ValueType::kList, ReadZiplist, 1, type == kZiplistsType};
    case kExpiringHashType:
      return Form{ValueType::kHash, nullptr, 2, false, ExpiryPlace::kBehind};
    case kExpiringSetType:
      return Form{ValueType::kSet, nullptr, 1, false, ExpiryPlace::kBehind};
    case kRedisExpiringHashType:
      return Form{ValueType::kHash, nullptr, 2, false, ExpiryPlace::kBefore};
    case kRedisExpiringSetType:
      return Form{ValueType::kSet, nullptr, 1, false, ExpiryPlace::kBefore};
    case kRedisExpiringListpackType:
      return Form{ValueType::kHash, ReadListpack, 2, false, ExpiryPlace::kPacked};
    case kRedisExpiringListpackSetType:
      return Form{ValueType::kSet, ReadListpack, 1, false, ExpiryPlace::kPacked};
    default:
      return std::nullopt;
  }
}

}  // namespace gossamer::rdb
