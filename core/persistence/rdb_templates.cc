#include "core/persistence/rdb_templates.h"

#include <optional>

#include "core/base/integer_text.h"
#include "core/persistence/packed_values.h"
#include "core/persistence/rdb_format.h"

namespace gossamer {
namespace {

constexpr std::string_view kNoNames = "a hash template without fields";

}  // namespace

void RdbTemplates::BeginTemplate(RdbCursor* at) {
  const uint64_t number = at->Length();
  const uint64_t count = at->Length();
  if (count == 0) at->Fail(kNoNames);
  if (templates_.contains(number)) at->Fail("a second hash template with the same number");
  if (!at->ok()) return;
  names_ = &templates_[number];
  names_left_ = count;
}

void RdbTemplates::BeginHash(uint8_t type, std::string_view key, RdbCursor* at) {
  Values values = Values::kStrings;
  if (type == rdb::kRedisTemplateListpackType) {
    values = Values::kListpackWithNumber;
  } else if (type == rdb::kRedisTemplateHashType) {
    UseTemplate(at->Length(), at);
  } else {
    if (type == rdb::kRedisNamesListpackType) values = Values::kListpack;
    ReadOwnNames(at);
  }
  if (!at->ok()) return;
  values_ = values;
  key_ = key;
  read_values_.clear();
}

void RdbTemplates::ReadOwnNames(RdbCursor* at) {
  constexpr uint64_t kInListpack = 0;
  constexpr uint64_t kOneByOne = 1;
  const uint64_t form = at->Length();
  if (form > kOneByOne) at->Fail("an unknown form of a hash template");
  const uint64_t count = form == kOneByOne ? at->Length() : 0;
  RdbElements names;
  if (form == kInListpack) {
    const std::string_view listpack = at->String(names.Room());
    if (at->ok() && !ReadListpack(listpack, &names)) at->Fail("a corrupt hash template");
  }
  if (count == 0 && names.texts().empty()) at->Fail(kNoNames);
  if (!at->ok()) return;
  own_names_.assign(names.texts().begin(), names.texts().end());
  names_ = &own_names_;
  names_left_ = count;
}

void RdbTemplates::UseTemplate(uint64_t number, RdbCursor* at) {
  const auto found = templates_.find(number);
  if (found == templates_.end()) at->Fail("a hash whose template is not in the file");
  if (at->ok()) names_ = &found->second;
}

bool RdbTemplates::ReadPart(RdbCursor* at) {
  std::string room;
  const std::string_view text = at->String(&room);
  if (!at->ok()) return false;
  if (names_left_ != 0) {
    names_->emplace_back(text);
    --names_left_;
    return false;
  }
  if (values_ == Values::kStrings) {
    read_values_.emplace_back(text);
  } else {
    UnpackValues(text, at);
  }
  if (!at->ok() || read_values_.size() < names_->size()) return false;
  values_ = Values::kNone;
  return true;
}

// The values follow the number of the template, which means nothing in a payload.
void RdbTemplates::UnpackValues(std::string_view listpack, RdbCursor* at) {
  RdbElements elements;
  const bool whole = ReadListpack(listpack, &elements) && !elements.texts().empty();
  const std::optional<int64_t> number = whole ? ParseInteger(elements.texts()[0]) : std::nullopt;
  if (!number) return at->Fail("corrupt values of a hash template");
  if (values_ == Values::kListpackWithNumber) UseTemplate(static_cast<uint64_t>(*number), at);
  if (!at->ok()) return;
  read_values_.assign(elements.texts().begin() + 1, elements.texts().end());
  if (read_values_.size() != names_->size())
    at->Fail("a hash with more or fewer values than its template has fields");
}

std::vector<std::string_view> RdbTemplates::Texts() const {
  std::vector<std::string_view> texts;
  texts.reserve(2 * read_values_.size());
  for (size_t i = 0; i < read_values_.size(); ++i)
    texts.insert(texts.end(), {(*names_)[i], read_values_[i]});
  return texts;
}

}  // namespace gossamer
