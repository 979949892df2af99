#include "core/persistence/rdb_path_hash.h"

#include <utility>

#include "core/base/integer_text.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {

void RdbPathWriter::OnPath(std::string_view path, size_t fields) {
  append_string_(path);
  AppendRdbLength(fields, out_);
}

void RdbPathWriter::OnField(std::string_view name, std::string_view value) {
  append_string_(name);
  append_string_(value);
}

void RdbReader::BeginPathHash(std::string_view key, RdbCursor* at) {
  const uint64_t paths = at->Length();
  if (!at->ok()) return;
  RdbKeyFacts facts = std::exchange(facts_, {});
  if (paths == 0) return sink_.OnEmpty(key);
  paths_ = std::make_unique<RdbPathReader>(&sink_, database_, key, std::move(facts), paths);
}

RdbPathReader::RdbPathReader(RdbSink* sink, DatabaseId database, std::string_view key,
                             RdbKeyFacts facts, uint64_t paths)
    : sink_(*sink), database_(database), key_(key), facts_(std::move(facts)), paths_left_(paths) {}

absl::Status RdbPathReader::ReadPart(RdbCursor* at) {
  constexpr size_t kTextsOfPart = 2048;
  constexpr size_t kBytesOfPart = size_t{4} << 20;
  if (fields_left_ == 0) {
    ReadPath(at);
    return absl::OkStatus();
  }
  ReadField(at);
  if (!at->ok()) return absl::OkStatus();
  // Each part repeats the path that it continues, so a long path alone does not fill one.
  const size_t later_bytes = bytes_.size() - ends_.front();
  const bool full = ends_.size() >= kTextsOfPart || later_bytes >= kBytesOfPart;
  return done() || (full && sink_.takes_parts_of(ValueType::kPathHash)) ? Deliver()
                                                                        : absl::OkStatus();
}

void RdbPathReader::ReadPath(RdbCursor* at) {
  std::string room;
  const std::string_view path = at->String(&room);
  const uint64_t fields = at->Length();
  if (fields == 0) at->Fail("a path without fields in a path hash");
  if (!at->ok()) return;
  --paths_left_;
  fields_left_ = fields;
  BeginGroup(path);
}

void RdbPathReader::ReadField(RdbCursor* at) {
  std::string name_room;
  std::string value_room;
  const std::string_view name = at->String(&name_room);
  const std::string_view value = at->String(&value_room);
  if (!at->ok()) return;
  --fields_left_;
  ++groups_.back().fields;
  Add(name);
  Add(value);
}

void RdbPathReader::Add(std::string_view text) {
  bytes_ += text;
  ends_.push_back(bytes_.size());
}

void RdbPathReader::BeginGroup(std::string_view path) {
  groups_.push_back({.text = ends_.size()});
  Add(path);
  // This is the place of the number of fields, which is known only in Deliver.
  Add("");
}

absl::Status RdbPathReader::Deliver() {
  const std::string bytes = std::exchange(bytes_, {});
  std::vector<std::string_view> texts;
  size_t begin = 0;
  for (const size_t end : std::exchange(ends_, {})) {
    texts.push_back(std::string_view(bytes).substr(begin, end - begin));
    begin = end;
  }
  const std::vector<Group> groups = std::exchange(groups_, {});
  std::vector<IntegerText> counts;
  counts.reserve(groups.size());
  for (const Group& group : groups)
    texts[group.text + 1] = counts.emplace_back(group.fields).view();
  if (fields_left_ != 0) BeginGroup(texts[groups.back().text]);
  return done() ? sink_.OnElements(database_, key_, ValueType::kPathHash, texts, facts_)
                : sink_.OnPart(database_, key_, ValueType::kPathHash, texts, facts_);
}

}  // namespace gossamer
