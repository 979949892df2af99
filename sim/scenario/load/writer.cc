#include "sim/scenario/load/writer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/schema/describe.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {

MapWriter::MapWriter(const SectionInfo& section, DefaultObjectOf type, const void* object,
                     const void* usual) {
  if (usual == nullptr) usual = type();
  const auto add = [&](const KeyInfo* row) {
    GOSSAMER_CHECK(row != nullptr && row->field.default_object == type);
    std::string text = row->field.write(*row, object);
    const bool is_written =
        !text.empty() && (row->always_written || text != row->field.write(*row, usual));
    entries_.push_back({row->key, std::move(text), is_written});
  };
  const std::vector<std::string_view> first = SplitWords(section.written_first);
  for (const std::string_view key : first) add(section.Find(key));
  for (const KeyInfo& row : section.keys) {
    if (std::find(first.begin(), first.end(), row.key) == first.end()) add(&row);
  }
}

MapWriter::Entry& MapWriter::At(std::string_view key) {
  const auto entry = std::ranges::find(entries_, key, &Entry::key);
  GOSSAMER_CHECK(entry != entries_.end());
  return *entry;
}

void MapWriter::Set(std::string_view key, std::string text) {
  Entry& entry = At(key);
  entry.is_written = !text.empty();
  entry.text = std::move(text);
}

bool MapWriter::empty() const { return std::ranges::none_of(entries_, &Entry::is_written); }

std::string MapWriter::Braces() const {
  std::string out;
  for (const auto& [key, text, is_written] : entries_) {
    if (is_written) absl::StrAppend(&out, out.empty() ? "" : ", ", ToAbsl(key), ": ", text);
  }
  return absl::StrCat("{", out, "}");
}

std::string MapWriter::Lines(const char* indent) const {
  std::string out;
  for (const auto& [key, text, is_written] : entries_) {
    if (!is_written) continue;
    absl::StrAppend(&out, "\n", indent, ToAbsl(key), text.starts_with('\n') ? ":" : ": ", text);
  }
  return out;
}

std::string OneOrList(const std::vector<std::string>& items) {
  return items.size() <= 1 ? Joined(items) : absl::StrCat("[", Joined(items), "]");
}

std::string WordAt(const KeyInfo& row, size_t index) { return std::string(row.words().at(index)); }

std::string WrittenValue(const KeyInfo& /*row*/, const std::string& text) {
  return text.empty() ? text : InFlow(text);
}

std::string WrittenValue(const KeyInfo& /*row*/, bool value) { return value ? "true" : "false"; }

std::string WrittenValue(const KeyInfo& /*row*/, int64_t number) { return absl::StrCat(number); }

std::string WrittenValue(const KeyInfo& row, uint32_t number) {
  if (row.type != ValueType::kFactor) return absl::StrCat(number);
  if (number % 100 == 0) return absl::StrCat(number / 100);
  return absl::StrCat(number / 100, ".", absl::Dec(number % 100, absl::kZeroPad2));
}

std::string WrittenValue(const KeyInfo& row, uint64_t number) {
  if (row.type == ValueType::kRate) return number == 0 ? "" : FormatRate(number);
  return row.type == ValueType::kSize ? FormatSize(number) : absl::StrCat(number);
}

std::string WrittenValue(const KeyInfo& /*row*/, Duration duration) {
  return FormatDuration(duration);
}

std::string WrittenValue(const KeyInfo& /*row*/, Ppm share) { return FormatShare(share); }

std::string WrittenValue(const KeyInfo& /*row*/, const LatencySpec& latency) {
  const auto& points = latency.quantiles;
  if (points.empty()) return "";
  if (points.size() == 1) return FormatDuration(points[0].second);
  if (points.size() == 2 && points[0].first == 0 && points[1].first == 1'000'000) {
    return OneOrList({FormatDuration(points[0].second), FormatDuration(points[1].second)});
  }
  const auto entry = [](const std::pair<uint32_t, Duration>& point) {
    std::string share = FormatShare(Ppm{point.first});
    share.pop_back();
    return absl::StrCat("p", share, ": ", FormatDuration(point.second));
  };
  return absl::StrCat("{", JoinedOf(points, entry), "}");
}

std::string WrittenValue(const KeyInfo& /*row*/, const std::vector<int64_t>& rising) {
  return OneOrList(Ranges(rising));
}

std::string WrittenValue(const KeyInfo& /*row*/, const std::vector<std::string>& names) {
  std::vector<std::string> words;
  for (const std::string& name : names) words.push_back(InFlow(name));
  return OneOrList(words);
}

std::string WrittenValue(const KeyInfo& row, const std::map<std::string, std::string>& settings) {
  if (row.type == ValueType::kConfig) return ConfigText(settings);
  const auto entry = [](const auto& one) {
    return absl::StrCat(one.first, ": ", InFlow(one.second));
  };
  return absl::StrCat("{", JoinedOf(settings, entry), "}");
}

std::string WrittenValue(const KeyInfo& /*row*/, const Target& target) {
  return TargetText(target);
}

}  // namespace gossamer::sim
