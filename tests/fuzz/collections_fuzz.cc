// Hashes, sorted sets and lists through any changes, packed or not: they hold what plain containers
// hold.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/keyspace/element_list.h"
#include "core/keyspace/field_table.h"
#include "core/keyspace/sorted_table.h"
#include "core/keyspace/table_builder.h"

namespace gossamer {
namespace {

// A text of the input: its length, then its bytes. From 200 on the length is 20 times as great, and
// the text one byte over and over.
std::string ReadText(ByteReader* in) {
  const size_t length = in->U8();
  if (length >= 200) return std::string((length - 200) * 20, static_cast<char>(in->U8()));
  const size_t size = std::min(length, in->left());
  const uint8_t* bytes = in->Take(size);
  return bytes == nullptr ? "" : std::string(reinterpret_cast<const char*>(bytes), size);
}

void TryHash(ByteReader* in, CollectionHome* home) {
  FieldTable table(home);
  std::map<std::string, std::string> model;
  while (in->left() > 0) {
    const bool erases = in->U8() % 4 == 0;
    const std::string name = ReadText(in);
    const std::string value = erases ? "" : ReadText(in);
    if (!in->ok()) break;
    const bool known = model.contains(name);
    GOSSAMER_CHECK(erases ? table.Erase(name) == known : table.Put(name, value) != known);
    erases ? void(model.erase(name)) : void(model[name] = value);
    GOSSAMER_CHECK(table.size() == model.size());
  }
  size_t found = 0;
  table.ForEach([&](const Field& field) {
    GOSSAMER_CHECK(model.at(std::string(field.name.view())) == field.value.view());
    ++found;
  });
  GOSSAMER_CHECK(found == model.size());
  // The first field comes twice in the second round.
  std::vector<std::string_view> texts;
  for (const auto& [name, value] : model) texts.insert(texts.end(), {name, value});
  for (int round = 0; round < 2 && !texts.empty(); ++round) {
    FieldTable filled(home);
    TableBuilder::Fill(texts, {}, &filled);
    GOSSAMER_CHECK(filled.size() == model.size());
    for (const auto& [name, value] : model)
      GOSSAMER_CHECK(filled.Find(name)->value.view() == value);
    texts.insert(texts.end(), {texts[0], texts[1]});
  }
}

void TrySortedSet(ByteReader* in, CollectionHome* home) {
  SortedTable table(home);
  std::map<std::string, double> model;
  while (in->left() > 0) {
    const uint8_t order = in->U8();
    const double score = static_cast<int8_t>(in->U8()) / (order % 2 == 0 ? 1.0 : 8.0);
    const std::string name = ReadText(in);
    if (!in->ok()) break;
    const bool known = model.contains(name);
    const bool erases = order % 4 == 0;
    GOSSAMER_CHECK(erases ? table.EraseMember(name) == known
                          : table.PutScore(name, score) != known);
    erases ? void(model.erase(name)) : void(model[name] = score);
  }
  std::vector<std::pair<double, std::string>> order;
  for (const auto& [name, score] : model) order.emplace_back(score, name);
  std::sort(order.begin(), order.end());
  size_t at = 0;
  table.VisitFrom(0, [&](const Field& member) {
    GOSSAMER_CHECK(member.score == order[at].first && member.name.view() == order[at].second);
    return ++at < order.size();
  });
  GOSSAMER_CHECK(at == order.size());
}

void TryList(ByteReader* in, CollectionHome* home) {
  ElementList list(home);
  std::vector<std::string> model;
  while (in->left() > 0) {
    const uint8_t order = in->U8();
    const size_t place = size_t{in->U8()} * model.size() / UINT8_MAX;
    const std::string text = order % 4 == 0 ? "" : ReadText(in);
    if (!in->ok()) break;
    const auto at = model.begin() + static_cast<ptrdiff_t>(place);
    if (order % 4 == 0) {
      const size_t end = std::min(model.size(), place + order / 4);
      list.Erase(place, end);
      model.erase(at, model.begin() + static_cast<ptrdiff_t>(end));
    } else {
      list.Insert(place, text);
      model.insert(at, text);
    }
  }
  GOSSAMER_CHECK(list.size() == model.size());
  for (size_t i = 0; i < model.size(); ++i) GOSSAMER_CHECK(list.at(i).view() == model[i]);
  list.Append(std::vector<std::string_view>(model.begin(), model.end()));
  GOSSAMER_CHECK(list.size() == 2 * model.size());
  for (size_t i = 0; i < list.size(); ++i)
    GOSSAMER_CHECK(list.at(i).view() == model[i % model.size()]);
}

}  // namespace
}  // namespace gossamer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  gossamer::CollectionHome home;
  gossamer::ByteReader in({data, size});
  const uint8_t kind = in.U8() % 3;
  kind == 0   ? gossamer::TryHash(&in, &home)
  : kind == 1 ? gossamer::TrySortedSet(&in, &home)
              : gossamer::TryList(&in, &home);
  GOSSAMER_CHECK(home.slab.allocated_bytes() == 0);
  return 0;
}
