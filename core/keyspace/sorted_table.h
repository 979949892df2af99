// A SortedTable is the value of a sorted set: members with scores, in the order of the scores.
//
// Members with one score stand in the order of their bytes. A small set is packed in this order; a
// larger one has SortedBlocks beside its index. No score is a NaN. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_SORTED_TABLE_H_
#define GOSSAMER_CORE_KEYSPACE_SORTED_TABLE_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "core/keyspace/field_table.h"

namespace gossamer {

class SortedTable final : public FieldTable {
 public:
  using FieldTable::FieldTable;

  std::unique_ptr<Collection> Copy() const override;

  std::optional<double> Score(std::string_view member) const;
  double ScoreAt(Place place) const;
  // Sets a score and returns whether the member is new.
  bool PutScore(std::string_view member, double score);
  // The same without a search. REQUIRES: `old` is PlaceOf(member).
  void PutScoreAt(std::optional<Place> old, std::string_view member, double score);
  bool EraseMember(std::string_view member);

  // Returns the rank that `member` has, or would have, with this score.
  size_t CountBefore(double score, std::string_view member) const;
  // Counts the members with a lower score or, with `and_equal`, a lower or equal one.
  size_t CountBelow(double score, bool and_equal) const;
  // The lexicographic variant, for sets whose members all have the same score.
  size_t CountBelow(std::string_view member, bool and_equal) const;
  // Returns the member at a position. REQUIRES: there is one.
  Field at(size_t position) const;
  // Calls visit(member) in the order of scores, from a position on, until it returns false.
  template <class Visit>
  void VisitFrom(size_t position, Visit visit) const {
    if (large_ != nullptr) {
      return large_->order.VisitFrom(
          position, [&](const Entry& member) { return visit(FieldTable::at(PlaceOf(&member))); });
    }
    size_t place = packed_.begin();
    for (; position > 0 && place != packed_.end(); --position) place = Behind(place, 2);
    for (; place != packed_.end(); place = Behind(place, 2)) {
      if (!visit(FieldTable::at(place))) return;
    }
  }
  // The same in the other direction. REQUIRES: there is a member at `position`.
  template <class Visit>
  void VisitBackFrom(size_t position, Visit visit) const {
    if (large_ != nullptr) {
      return large_->order.VisitBackFrom(position, size(), [&](const Entry& member) {
        return visit(FieldTable::at(PlaceOf(&member)));
      });
    }
    std::vector<size_t> places(position + 1, packed_.begin());
    for (size_t i = 1; i <= position; ++i) places[i] = Behind(places[i - 1], 2);
    for (size_t i = position + 1; i > 0; --i) {
      if (!visit(FieldTable::at(places[i - 1]))) return;
    }
  }

 protected:
  Content content() const override { return Content::kScores; }

 private:
  // Returns where a member with this score belongs among the packed ones from `place` on.
  size_t PackedPlaceFor(size_t place, double score, std::string_view member) const;
  void ChangePackedScore(size_t place, std::string_view member, double score);
  template <class Before>
  size_t CountWhile(Before before) const;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_SORTED_TABLE_H_
