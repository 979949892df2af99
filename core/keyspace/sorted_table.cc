#include "core/keyspace/sorted_table.h"

#include <algorithm>
#include <array>

namespace gossamer {
namespace {

std::string_view BytesOf(const double& score) {
  return {reinterpret_cast<const char*>(&score), sizeof(score)};
}

}  // namespace

std::unique_ptr<Collection> SortedTable::Copy() const {
  std::unique_ptr<SortedTable> copy(new (&home_) SortedTable(&home_));
  CopyTo(copy.get());
  return copy;
}

std::optional<double> SortedTable::Score(std::string_view member) const {
  const std::optional<Place> place = PlaceOf(member);
  return place ? std::optional(ScoreAt(*place)) : std::nullopt;
}

double SortedTable::ScoreAt(Place place) const {
  return packed() ? packed_.ScoreAt(packed_.Next(place)) : SortedBlocks::ScoreOf(*EntryAt(place));
}

size_t SortedTable::PackedPlaceFor(size_t place, double score, std::string_view member) const {
  place = packed_.SkipLowerScores(place, score);
  while (place != packed_.end() && ScoreAt(place) == score && packed_.at(place).view() < member) {
    place = Behind(place, 2);
  }
  return place;
}

void SortedTable::ChangePackedScore(size_t place, std::string_view member, double score) {
  const bool rises = score > ScoreAt(place);
  const CodedText coded(score);
  const size_t score_place = packed_.Next(place);
  packed_.Replace(&home_.slab, score_place, packed_.Next(score_place), 1, {&coded, 1});
  const size_t end = score_place + coded.bytes();
  // A search from the beginning stops at the member itself at the latest.
  packed_.Move(place, end, PackedPlaceFor(rises ? end : packed_.begin(), score, member));
}

bool SortedTable::PutScore(std::string_view member, double score) {
  const std::optional<Place> old = PlaceOf(member);
  PutScoreAt(old, member, score);
  return !old;
}

void SortedTable::PutScoreAt(std::optional<Place> old, std::string_view member, double score) {
  if (old && ScoreAt(*old) == score) return;
  if (packed()) {
    if (old) return ChangePackedScore(*old, member, score);
    if (Fits(/*is_new=*/true, member.size())) {
      const size_t place = PackedPlaceFor(packed_.begin(), score, member);
      packed_.Replace(&home_.slab, place, place, 0,
                      std::array{CodedText(member), CodedText(score)});
      return Note(member.size());
    }
    Unpack();
  }
  if (old) large_->order.Remove(*EntryAt(*old));
  PutAt(old, member, BytesOf(score));
  // An entry whose value is as long as before stays where it is.
  large_->order.Add(EntryAt(old ? *old : *PlaceOf(member)));
}

bool SortedTable::EraseMember(std::string_view member) {
  if (large_ != nullptr) {
    const std::optional<Place> found = PlaceOf(member);
    if (!found) return false;
    large_->order.Remove(*EntryAt(*found));
  }
  return Erase(member);
}

template <class Before>
size_t SortedTable::CountWhile(Before before) const {
  if (large_ != nullptr) {
    return large_->order.CountWhile([&before](const Entry& member) {
      return before(SortedBlocks::ScoreOf(member), HeldText(member.key()));
    });
  }
  size_t count = 0;
  for (size_t place = packed_.begin(); place != packed_.end(); ++count) {
    const size_t score_place = packed_.Next(place);
    if (!before(packed_.ScoreAt(score_place), packed_.at(place))) break;
    place = packed_.Next(score_place);
  }
  return count;
}

size_t SortedTable::CountBefore(double score, std::string_view member) const {
  return CountWhile([&](double own, const HeldText& name) {
    return SortedBlocks::ComesBefore(own, name.view(), score, member);
  });
}

size_t SortedTable::CountBelow(double score, bool and_equal) const {
  return CountWhile([&](double own, const HeldText& /*name*/) {
    return own < score || (and_equal && own == score);
  });
}

size_t SortedTable::CountBelow(std::string_view member, bool and_equal) const {
  return CountWhile([&](double /*score*/, const HeldText& name) {
    return name.view() < member || (and_equal && name.view() == member);
  });
}

Field SortedTable::at(size_t position) const {
  if (large_ != nullptr) return FieldTable::at(PlaceOf(&large_->order.at(position)));
  size_t place = packed_.begin();
  for (; position > 0; --position) place = Behind(place, 2);
  return FieldTable::at(place);
}

}  // namespace gossamer
