// The values of hashes, sets, sorted sets and lists beside plain containers, through random
// changes.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/keyspace/element_list.h"
#include "core/keyspace/field_table.h"
#include "core/keyspace/packed_texts.h"
#include "core/keyspace/sorted_table.h"

namespace gossamer {
namespace {

// One of so many texts: numbers, short ones, and one in fifty too long to be packed.
std::string NameOf(Rng* rng, uint64_t names) {
  const uint64_t number = rng->Below(names);
  const std::string digits = std::to_string(number * number * 977);
  if (number % 50 == 49) return std::string(60 + number % 300, 'x') + digits;
  if (number % 3 == 0) return (number % 2 == 0 ? "-" : "") + digits;
  return number % 3 == 1 ? "0" + digits : "name " + digits;
}

using Fields = std::map<std::string, std::string>;

Fields ContentsOf(const FieldTable& table) {
  Fields found;
  table.ForEach([&found](const Field& field) {
    EXPECT_TRUE(found.emplace(field.name.view(), field.value.view()).second) << field.name.view();
  });
  return found;
}

TEST(PackedTexts, HoldNumbersAndLengthsAtTheEdgesOfEachForm) {
  std::vector<std::string> texts;
  for (int bit = 0; bit < 63; ++bit) {
    const int64_t edge = int64_t{1} << bit;
    for (const int64_t number : {edge - 1, edge, -edge, -edge - 1}) {
      texts.push_back(std::to_string(number));
      if (bit < 20 && number >= 0) texts.emplace_back(static_cast<size_t>(number), 'x');
    }
  }
  Slab slab;
  PackedTexts packed;
  for (const std::string& text : texts) {
    const CodedText coded(text);
    packed.Replace(&slab, packed.end(), packed.end(), 0, {&coded, 1});
  }
  size_t place = PackedTexts::begin();
  for (const std::string& text : texts) {
    EXPECT_TRUE(packed.at(place).view() == text) << text.substr(0, 20);
    place = packed.Next(place);
  }
  EXPECT_EQ(place, packed.end());
  packed.Free(&slab);
  EXPECT_EQ(slab.allocated_bytes(), 0u);
}

TEST(FieldTable, IsAMapWhateverItsSize) {
  for (const uint64_t names : {5, 40, 200, 5000}) {
    CollectionHome home;
    {
      FieldTable table(&home);
      Fields model;
      Rng rng(names, "fields");
      for (int i = 0; i < 20000; ++i) {
        const std::string name = NameOf(&rng, names);
        if (rng.Chance(1, 3)) {
          EXPECT_EQ(table.Erase(name), model.erase(name) == 1);
        } else {
          const std::string value = rng.Chance(1, 2) ? NameOf(&rng, 40) : "";
          EXPECT_EQ(table.Put(name, value), !model.contains(name));
          model[name] = value;
        }
        EXPECT_EQ(table.size(), model.size());
        const auto found = table.Find(name);
        ASSERT_EQ(found.has_value(), model.contains(name));
        if (found) {
          EXPECT_EQ(found->value.view(), model[name]);
        }
      }
      EXPECT_EQ(ContentsOf(table), model);
      const auto copy = table.Copy();
      EXPECT_EQ(ContentsOf(static_cast<const FieldTable&>(*copy)), model);
      EXPECT_GT(table.memory_bytes(), table.size() * 2);
    }
    EXPECT_EQ(home.slab.allocated_bytes(), 0u);
  }
}

TEST(FieldTable, ASmallOneKeepsTheOrder) {
  CollectionHome home;
  FieldTable table(&home);
  for (const char* name : {"c", "a", "b"}) table.Put(name, "1");
  table.Put("a", "longer");
  std::string order;
  table.ForEach([&order](const Field& field) { order += field.name.view(); });
  EXPECT_EQ(order, "cab");
}

TEST(SortedTable, IsInTheOrderOfScoresAndNames) {
  for (const uint64_t names : {5, 40, 300, 4000}) {
    CollectionHome home;
    {
      SortedTable table(&home);
      std::map<std::string, double> scores;
      std::set<std::pair<double, std::string>> order;
      Rng rng(names, "sorted");
      for (int i = 0; i < 20000; ++i) {
        const std::string name = NameOf(&rng, names);
        const auto old = scores.find(name);
        if (old != scores.end()) order.erase({old->second, name});
        if (rng.Chance(1, 4)) {
          EXPECT_EQ(table.EraseMember(name), scores.erase(name) == 1);
          continue;
        }
        const double score = static_cast<double>(rng.Below(50)) / 4 - 3;
        EXPECT_EQ(table.PutScore(name, score), old == scores.end());
        scores[name] = score;
        order.insert({score, name});
      }
      ASSERT_EQ(table.size(), order.size());
      size_t position = 0;
      for (const auto& [score, name] : order) {
        EXPECT_EQ(table.at(position).name.view(), name);
        EXPECT_EQ(table.Score(name), score);
        EXPECT_EQ(table.CountBefore(score, name), position);
        ++position;
      }
      for (const size_t from : {size_t{0}, table.size() / 3, table.size() - 1}) {
        size_t up = from;
        table.VisitFrom(from, [&](const Field& member) {
          EXPECT_EQ(member.name.view(), table.at(up).name.view());
          return ++up < table.size();
        });
        EXPECT_EQ(up, table.size());
        size_t down = from + 1;
        table.VisitBackFrom(from, [&](const Field& member) {
          EXPECT_EQ(member.name.view(), table.at(down - 1).name.view());
          return --down > 0;
        });
        EXPECT_EQ(down, 0U);
      }
      for (const double score : {-1.0, 0.0, 3.25, 100.0}) {
        const auto below = std::distance(order.begin(), order.lower_bound({score, ""}));
        EXPECT_EQ(table.CountBelow(score, false), static_cast<size_t>(below));
      }
      const auto copy = table.Copy();
      EXPECT_EQ(copy->size(), table.size());
    }
    EXPECT_EQ(home.slab.allocated_bytes(), 0u);
  }
}

TEST(ElementList, IsASequence) {
  // Many of the longer lists have several blocks.
  for (const size_t most : {3, 100, 3000}) {
    CollectionHome home;
    {
      ElementList list(&home);
      std::vector<std::string> model;
      Rng rng(most, "list");
      for (int i = 0; i < 10000; ++i) {
        const uint64_t where = rng.Below(4);
        const size_t place = where == 0   ? 0
                             : where == 1 ? model.size()
                                          : static_cast<size_t>(rng.Below(model.size() + 1));
        const std::string text = NameOf(&rng, 100);
        const auto at = model.begin() + static_cast<ptrdiff_t>(place);
        if (model.size() > most || (place < model.size() && rng.Chance(1, 3))) {
          const size_t left = model.size() - place;
          const size_t count = std::min<size_t>(left, rng.Chance(1, 50) ? left : rng.Below(4));
          list.Erase(place, place + count);
          model.erase(at, at + static_cast<ptrdiff_t>(count));
        } else if (place < model.size() && rng.Chance(1, 5)) {
          list.Set(place, text);
          *at = text;
        } else {
          list.Insert(place, text);
          model.insert(at, text);
        }
        ASSERT_EQ(list.size(), model.size());
        if (!model.empty()) {
          const auto one = static_cast<size_t>(rng.Below(model.size()));
          ASSERT_EQ(list.at(one).view(), model[one]);
        }
      }
      const size_t middle = model.size() / 2;
      std::vector<std::string> up;
      list.VisitFrom(middle, [&up](std::string_view text) {
        up.emplace_back(text);
        return true;
      });
      EXPECT_EQ(up, std::vector(model.begin() + static_cast<ptrdiff_t>(middle), model.end()));
      std::vector<std::string> down;
      list.VisitBackFrom(middle, [&down](std::string_view text) {
        down.emplace_back(text);
        return true;
      });
      std::reverse(down.begin(), down.end());
      EXPECT_EQ(down,
                std::vector(model.begin(), model.begin() + static_cast<ptrdiff_t>(middle) + 1));
      EXPECT_EQ(list.Copy()->size(), model.size());
    }
    EXPECT_EQ(home.slab.allocated_bytes(), 0u);
  }
}

TEST(ElementList, AppendingManyIsAppendingEach) {
  Rng rng(1, "append");
  CollectionHome home;
  {
    ElementList many(&home);
    ElementList each(&home);
    for (int round = 0; round < 200; ++round) {
      std::vector<std::string> texts(rng.Below(rng.Chance(1, 10) ? 1000 : 10));
      for (std::string& text : texts) {
        text = rng.Chance(1, 30) ? std::string(2030 + rng.Below(20), 'x') : NameOf(&rng, 1000);
        each.Insert(each.size(), text);
      }
      many.Append(std::vector<std::string_view>(texts.begin(), texts.end()));
    }
    const auto blocks = [](const ElementList& list) {
      std::vector<std::string> all;
      list.ForEachBlock([&all](std::string_view coded) { all.emplace_back(coded); });
      return all;
    };
    EXPECT_EQ(blocks(many), blocks(each));
    EXPECT_EQ(many.size(), each.size());
    EXPECT_EQ(many.memory_bytes(), each.memory_bytes());
    size_t steps = 0;
    for (uint64_t position = 0; many.FreeSome(&position, 1000);) ++steps;
    EXPECT_GT(steps, each.size() / 2000);
  }
  EXPECT_EQ(home.slab.allocated_bytes(), 0u);
}

TEST(ElementList, FullBlocksWasteLittleMemory) {
  CollectionHome home;
  ElementList list(&home);
  for (size_t i = 0; i < 100'000; ++i) list.Insert(i, "seven b");
  EXPECT_LT(list.memory_bytes(), 820'000u);
}

TEST(PackedTexts, SkippingManyIsSkippingEach) {
  Rng rng(1, "skip");
  Slab slab;
  for (int round = 0; round < 50; ++round) {
    PackedTexts texts;
    std::string text;
    while (texts.count() < 100) {
      // The bytes of these texts look like their heads.
      const size_t size = rng.Below(6);
      if (rng.Chance(1, 12))
        text = size == 0 ? NameOf(&rng, 100) : std::string(size, static_cast<char>(size % 3 + 1));
      const CodedText coded(text);
      texts.Replace(&slab, texts.end(), texts.end(), 0, std::span(&coded, 1));
    }
    std::vector<size_t> places = {texts.begin()};
    while (places.back() != texts.end()) places.push_back(texts.Next(places.back()));
    for (size_t from = 0; from < places.size(); ++from) {
      for (size_t to = from; to < places.size(); ++to)
        ASSERT_EQ(texts.Skip(places[from], to - from), places[to]);
    }
    texts.Free(&slab);
  }
}

TEST(FieldTable, ASmallSetIsPackedIntoOneBlock) {
  CollectionHome home;
  home.packed_integers = 0;
  MemberTable table(&home);
  const size_t alone = home.slab.allocated_bytes();
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(table.Put(std::to_string(1000 + i), ""));
  EXPECT_FALSE(table.Put("1000", ""));
  // A header, and two bytes for each number.
  EXPECT_EQ(home.slab.allocated_bytes() - alone, Slab::RoomFor(6 + 100 * 2));
  EXPECT_EQ(table.most(), 100U);
  EXPECT_EQ(table.longest(), 4U);
  for (int i = 0; i < 99; ++i) EXPECT_TRUE(table.Erase(std::to_string(1000 + i)));
  EXPECT_EQ(table.most(), 100U);
  table.ForEach([](const Field& field) { EXPECT_EQ(field.name.view(), "1099"); });
}

TEST(IntegerSet, IsAnArrayUpToItsLimit) {
  CollectionHome home;
  home.packed_integers = 2000;
  MemberTable set(&home);
  for (int i = 0; i < 2000; ++i) set.Put(std::to_string(i), "");
  EXPECT_FALSE(set.Put("7", ""));
  EXPECT_LT(set.memory_bytes(), 4200U);
  EXPECT_TRUE(set.Put("-7", ""));
  EXPECT_FALSE(set.packed());
  EXPECT_EQ(set.size(), 2001U);
}

TEST(IntegerSet, UsesNoMoreBytesThanItsWidestMemberNeeds) {
  for (int64_t width = 1; width <= 8; ++width) {
    CollectionHome home;
    MemberTable set(&home);
    const size_t empty_bytes = set.memory_bytes();
    const int64_t highest = INT64_MAX >> (64 - 8 * width);
    for (int64_t i = 0; i < 8; ++i) {
      set.Put(std::to_string(highest - i), "");
      set.Put(std::to_string(-highest - 1 + i), "");
    }
    EXPECT_EQ(set.memory_bytes() - empty_bytes, 8 + 16 * width);
    EXPECT_EQ(set.at(0).name.view(), std::to_string(-highest - 1));
    EXPECT_EQ(set.at(15).name.view(), std::to_string(highest));
  }
}

TEST(IntegerSet, BehavesLikeASetOfStrings) {
  const std::vector<std::string> rare = {"32767",
                                         "32768",
                                         "-32768",
                                         "-32769",
                                         "2147483648",
                                         "-2147483649",
                                         "9223372036854775807",
                                         "-9223372036854775808",
                                         "9223372036854775808",
                                         "007",
                                         "-0",
                                         "+1",
                                         " 1",
                                         ""};
  CollectionHome home;
  Rng rng(1);
  for (int round = 0; round < 200; ++round) {
    home.packed_integers = rng.Below(300);
    MemberTable set(&home);
    std::set<std::string> model;
    const uint64_t range = uint64_t{1} << rng.Below(10);
    for (int step = 0; step < 500; ++step) {
      const std::string name = rng.Chance(1, 100)
                                   ? rare[rng.Below(rare.size())]
                                   : std::to_string(static_cast<int64_t>(rng.Below(range)) - 3);
      if (rng.Chance(1, 3)) {
        ASSERT_EQ(set.Erase(name), model.erase(name) != 0);
      } else {
        ASSERT_EQ(set.Put(name, ""), model.insert(name).second);
        ASSERT_TRUE(model.contains(std::string(set.at(set.Random(&rng)).name.view())));
      }
      ASSERT_EQ(set.size(), model.size());
    }
    std::set<std::string> members;
    set.ForEach([&members](const Field& member) { members.emplace(member.name.view()); });
    ASSERT_EQ(members, model);
  }
  EXPECT_EQ(home.slab.allocated_bytes(), 0U);
}

}  // namespace
}  // namespace gossamer
