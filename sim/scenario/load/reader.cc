#include "sim/scenario/load/reader.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/load/keywords.h"
#include "sim/scenario/load/load_directives.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/load/reader_help.h"
#include "sim/scenario/types/client_library.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Lists of numbers are bounded by the largest cluster or the number of slots, whichever; both are
// 16384.
constexpr size_t kMaxNumbers = 16384;
constexpr size_t kMaxNameLength = 64;
constexpr size_t kMaxTextLength = 2000;
// Longer lists of words are not spelt out in a message.
constexpr size_t kMaxListed = 24;

// These are words that others use, and the language's own.
constexpr std::pair<std::string_view, std::string_view> kSynonyms[] = {
    {"crash", "kill"},
    {"drop", "loss"},
    {"freeze", "pause"},
    {"hang", "pause"},
    {"latency", "delay"},
    {"master", "primary"},
    {"masters", "shards"},
    {"netsplit", "partition"},
    {"packet-loss", "loss"},
    {"power-loss", "host-loss"},
    {"primaries", "shards"},
    {"reboot", "restart"},
    {"replicas", "replicas_per_shard"},
    {"sigkill", "kill"},
    {"sigstop", "pause"},
    {"sigterm", "shutdown"},
    {"slave", "replica"},
    {"split", "partition"},
    {"terminate", "shutdown"},
    {"throttle", "bandwidth"},
    // Options of ioredis, redis-py and Lettuce.
    {"adaptiverefreshtriggerstimeout", "refresh_pause"},
    {"cluster_error_retry_attempts", "retries"},
    {"commandtimeout", "give_up_after"},
    {"enableperiodicrefresh", "refresh_every"},
    {"maxredirects", "max_redirections"},
    {"read_from_replicas", "read_from"},
    {"reinitialize_steps", "refresh_after_moved"},
    {"retrydelayonclusterdown", "cluster_down_delay"},
    {"retrydelayonfailover", "retry_delay"},
    {"scalereads", "read_from"},
    {"slotsrefreshinterval", "refresh_every"},
    {"socket_timeout", "timeout"}};

// Appends one number or one range "a-b" of `node` to *out.
bool ReadRange(const TreeNode& node, const KeyInfo& row, DiagnosticSink* sink,
               std::vector<int64_t>* out) {
  if (node.refused) return false;
  const std::string_view text = node.trimmed();
  const size_t dash = text.find('-', 1);
  const bool is_range = dash != std::string_view::npos && !IsNumber(text);
  if (node.kind != TreeNode::Kind::kScalar) {
    ErrorAt(sink, node,
            absl::StrCat(ToAbsl(row.key), " takes ", ToAbsl(ValueTypeText(row.type)), ", not ",
                         ToAbsl(KindText(node))));
    return false;
  }
  const Parsed<int64_t> first = ParseInteger(is_range ? text.substr(0, dash) : text);
  const Parsed<int64_t> last = is_range ? ParseInteger(text.substr(dash + 1)) : first;
  for (const Parsed<int64_t>& end : {first, last}) {
    if (!end.ok()) {
      ErrorAt(sink, node, absl::StrCat(ToAbsl(row.key), ": ", end.error().message),
              end.error().help.empty() ? "write a number such as 3, or a range such as 0-9"
                                       : end.error().help);
      return false;
    }
    if (end.value() < row.min || end.value() > row.max) {
      ErrorAt(sink, node,
              absl::StrCat(ToAbsl(row.key), " ", end.value(), " is out of range, expected ",
                           row.min, " to ", row.max));
      return false;
    }
  }
  if (first.value() > last.value()) {
    ErrorAt(sink, node, absl::StrCat("range ", Quoted(text), " falls"),
            "the smaller number comes first");
    return false;
  }
  if (out->size() + static_cast<size_t>(last.value() - first.value()) >= 2 * kMaxNumbers) {
    ErrorAt(sink, node, absl::StrCat("more than ", 2 * kMaxNumbers, " numbers"));
    return false;
  }
  for (int64_t n = first.value(); n <= last.value(); ++n) out->push_back(n);
  return true;
}

bool ReadName(const TreeNode& node, const KeyInfo& row, DiagnosticSink* sink,
              std::vector<std::string>* out) {
  if (node.refused) return false;
  std::optional<std::string_view> name = node.trimmed();
  if (node.kind != TreeNode::Kind::kScalar || !IsName(*name)) {
    ErrorAt(sink, node,
            absl::StrCat(ToAbsl(row.key), " takes names of letters, digits, '-', '_' and '.'"));
    return false;
  }
  if (row.words != nullptr) name = FindWord(*name, row.words());
  if (!name) {
    ErrorAt(sink, node, absl::StrCat("unknown name ", Quoted(node.text), " in ", ToAbsl(row.key)),
            NearestHelp(node.text, row.words()));
    return false;
  }
  out->emplace_back(*name);
  return true;
}

}  // namespace

void ErrorAt(DiagnosticSink* sink, const TreeNode& node, std::string message, std::string help) {
  if (std::string typography = TypographyHelp(node.text); !typography.empty()) help = typography;
  sink->Add(Severity::kError, node.place, node.length, std::move(message), std::move(help));
}

bool IsName(std::string_view text) {
  return !text.empty() && text.size() <= kMaxNameLength &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                  c == '-' || c == '_' || c == '.';
         });
}

std::string NearestHelp(std::string_view word, const std::vector<std::string_view>& words) {
  std::string_view nearest = NearestWord(word, words);
  const std::string lower = Lower(word);
  for (const auto& [other, own] : kSynonyms) {
    if (lower == other && std::find(words.begin(), words.end(), own) != words.end()) nearest = own;
  }
  if (!nearest.empty()) return "nearest is '" + std::string(nearest) + "'";
  if (words.size() <= kMaxListed) return "one of: " + Joined(words);
  return "";
}

std::string_view KindText(const TreeNode& node) {
  switch (node.kind) {
    case TreeNode::Kind::kNull:
      return "nothing";
    case TreeNode::Kind::kList:
      return "a list";
    case TreeNode::Kind::kMap:
      return "a map";
    case TreeNode::Kind::kScalar:
      break;
  }
  return node.quoted ? "text in quotes" : "a single value";
}

namespace {

std::string HelpForNoMap(const TreeNode& node, const SectionInfo& section) {
  const bool is_whole_file = &section == &SchemaSection(Section::kScenario);
  if (is_whole_file && node.text.contains(" connected") && node.text.contains("master"))
    return "this is a list of nodes; `gossamer-sim new FILE` writes a scenario for it";
  const bool glued = node.kind == TreeNode::Kind::kScalar && !node.quoted &&
                     node.text.find(':') != std::string::npos;
  if (glued) return "put a space between a key's ':' and its value";
  return section.keys.size() <= kMaxListed ? "its keys are: " + Joined(section.KeyNames()) : "";
}

}  // namespace

MapReader::MapReader(const TreeNode& node, Section section, LoadContext* context)
    : node_(&node), section_(&SchemaSection(section)), context_(context) {
  if (ok()) {
    CheckKeys();
  } else if (!node.refused) {
    ErrorAt(sink(), node,
            absl::StrCat("a ", ToAbsl(section_->name), " is a map, not ", ToAbsl(KindText(node))),
            HelpForNoMap(node, *section_));
  }
}

void MapReader::CheckKeys() {
  for (const TreeNode& key : node_->keys) {
    if (key.refused || section_->Find(key.text) != nullptr) continue;
    ErrorAt(sink(), key,
            absl::StrCat("unknown key ", Quoted(key.text), " in ", ToAbsl(section_->name)),
            HelpForKey(*section_, key.text));
  }
  for (const KeyInfo& row : section_->keys) {
    if (!row.required || Has(row.key)) continue;
    std::string help = std::string(row.key) + ": " + std::string(row.about);
    if (row.key == "version") help = "write version: " + std::to_string(row.max);
    ErrorAt(sink(), *node_, absl::StrCat(ToAbsl(section_->name), " has no '", ToAbsl(row.key), "'"),
            std::move(help));
  }
}

void MapReader::RefuseForeignKeys(const KindInfo& kind,
                                  std::initializer_list<std::string_view> common) const {
  const std::vector<std::string_view> own = KeysOf(kind);
  const auto has = [](const auto& list, std::string_view key) {
    return std::find(list.begin(), list.end(), key) != list.end();
  };
  for (const TreeNode& key : node_->keys) {
    if (key.refused || section_->Find(key.text) == nullptr) continue;
    if (has(common, key.text) || has(own, key.text)) continue;
    ErrorAt(sink(), key, absl::StrCat("'", ToAbsl(kind.word), "' has no '", key.text, "'"),
            absl::StrCat(ToAbsl(kind.word), " takes ", own.empty() ? "nothing else" : Joined(own)));
  }
}

const KeyInfo& MapReader::Row(std::string_view key, std::initializer_list<ValueType> types) const {
  const KeyInfo* row = section_->Find(key);
  GOSSAMER_CHECK(row != nullptr);
  GOSSAMER_CHECK(types.size() == 0 || std::ranges::contains(types, row->type));
  return *row;
}

bool MapReader::ReadRow(const KeyInfo& row, DefaultObjectOf type, void* object) {
  GOSSAMER_CHECK(row.field.default_object == type);
  read_.push_back(row.key);
  if (row.field.read(*this, row, object) || !Has(row.key)) return true;
  rejected_.push_back(row.key);
  return false;
}

bool MapReader::ReadRows(std::initializer_list<std::string_view> keys, DefaultObjectOf type,
                         void* object) {
  bool good = true;
  for (const std::string_view key : keys) good &= ReadRow(Row(key), type, object);
  return good;
}

bool MapReader::ReadOtherRows(DefaultObjectOf type, void* object) {
  const std::vector<std::string_view> earlier = read_;
  bool good = true;
  for (const KeyInfo& row : section_->keys) {
    if (!std::ranges::contains(earlier, row.key)) good &= ReadRow(row, type, object);
  }
  return good;
}

bool MapReader::Rejected(std::string_view key) const {
  GOSSAMER_CHECK(std::ranges::contains(read_, key));
  return std::ranges::contains(rejected_, key);
}

std::optional<MapReader> MapReader::Child(std::string_view key) const {
  const TreeNode* value = Value(key);
  if (value == nullptr) return std::nullopt;
  MapReader child(*value, Row(key).child, context_);
  if (!child.ok()) return std::nullopt;
  return child;
}

bool MapReader::ReadChild(std::string_view key, DefaultObjectOf type, void* object) const {
  std::optional<MapReader> child = Child(key);
  return child && child->ReadOtherRows(type, object);
}

const TreeNode& MapReader::KeyNode(std::string_view key) const {
  for (const TreeNode& candidate : node_->keys) {
    if (candidate.text == key) return candidate;
  }
  return *node_;
}

const TreeNode* MapReader::Value(std::string_view key) const {
  const TreeNode* value = node_->Find(key);
  if (value == nullptr || value->refused) return nullptr;
  if (value->kind == TreeNode::Kind::kNull) {
    ErrorAt(sink(), *value, absl::StrCat("'", ToAbsl(key), "' has no value"));
    return nullptr;
  }
  return value;
}

const TreeNode* MapReader::Scalar(std::string_view key, bool number) const {
  const TreeNode* value = Value(key);
  if (value == nullptr) return nullptr;
  const bool fits = value->kind == TreeNode::Kind::kScalar && !(number && value->quoted);
  if (!fits) {
    const KeyInfo* row = section_->Find(key);
    ErrorAt(sink(), *value,
            absl::StrCat(ToAbsl(key), " takes ", ToAbsl(ValueTypeText(row->type)), ", not ",
                         ToAbsl(KindText(*value))));
    return nullptr;
  }
  return value;
}

std::vector<const TreeNode*> MapReader::List(std::string_view key) const {
  const TreeNode* value = Value(key);
  std::vector<const TreeNode*> items;
  if (value == nullptr) return items;
  if (value->kind != TreeNode::Kind::kList) {
    ErrorAt(sink(), *value,
            absl::StrCat(ToAbsl(key), " takes a list, not ", ToAbsl(KindText(*value))));
    return items;
  }
  for (const TreeNode& item : value->items) {
    if (!item.refused) items.push_back(&item);
  }
  return items;
}

bool MapReader::Read(std::string_view key, std::string* out) const {
  const KeyInfo& row =
      Row(key, {ValueType::kText, ValueType::kWord, ValueType::kMetric, ValueType::kWordOrSection});
  const TreeNode* value = Scalar(key);
  if (value == nullptr) return false;
  if (value->text.size() > kMaxTextLength) {
    ErrorAt(sink(), *value,
            absl::StrCat(ToAbsl(key), " is longer than ", kMaxTextLength, " bytes"));
    return false;
  }
  std::optional<std::string_view> text = value->text;
  if (row.words != nullptr) text = FindWord(*text, row.words());
  if (!text) {
    ErrorAt(
        sink(), *value, absl::StrCat("unknown ", ToAbsl(key), " ", Quoted(value->text)),
        row.words == LibraryWords ? UnknownLibraryHelp() : NearestHelp(value->text, row.words()));
    return false;
  }
  *out = *text;
  return true;
}

namespace {

// Hands over a parsed value, or reports what is wrong with it.
template <class T>
bool Take(const Parsed<T>& parsed, std::string_view key, const TreeNode& node, DiagnosticSink* sink,
          T* out) {
  if (!parsed.ok()) {
    const std::string& message = parsed.error().message;
    const bool named = message.starts_with(key);
    ErrorAt(sink, node, named ? message : std::string(key) + ": " + message, parsed.error().help);
    return false;
  }
  *out = parsed.value();
  return true;
}

bool ReadSize(const TreeNode* node, const KeyInfo& row, DiagnosticSink* sink, uint64_t* out) {
  uint64_t bytes = 0;
  if (node == nullptr || !Take(ParseSize(node->trimmed()), row.key, *node, sink, &bytes))
    return false;
  const auto min = static_cast<uint64_t>(row.min);
  const auto max = static_cast<uint64_t>(row.max);
  if (bytes < min || bytes > max) {
    ErrorAt(sink, *node,
            absl::StrCat(ToAbsl(row.key), " ", Quoted(node->text), " is out of range, expected ",
                         FormatSize(min), " to ", FormatSize(max)));
    return false;
  }
  *out = bytes;
  return true;
}

}  // namespace

bool MapReader::Read(std::string_view key, bool* out) const {
  Row(key, {ValueType::kBoolean});
  const TreeNode* value = Scalar(key);
  return value != nullptr && Take(ParseBoolean(value->trimmed()), key, *value, sink(), out);
}

bool MapReader::Read(std::string_view key, int64_t* out) const {
  const KeyInfo& row = Row(key, {ValueType::kInteger, ValueType::kHosts});
  const TreeNode* value = Scalar(key);
  int64_t number = 0;
  if (value == nullptr || !Take(ParseInteger(value->trimmed()), key, *value, sink(), &number))
    return false;
  if (number < row.min || number > row.max) {
    const std::string range = row.min == row.max
                                  ? std::to_string(row.min)
                                  : std::to_string(row.min) + " to " + std::to_string(row.max);
    ErrorAt(sink(), *value,
            absl::StrCat(ToAbsl(key), " ", number, " is out of range, expected ", range));
    return false;
  }
  *out = number;
  return true;
}

bool MapReader::Read(std::string_view key, uint32_t* out) const {
  const KeyInfo& row = Row(key, {ValueType::kInteger, ValueType::kFactor});
  if (row.type == ValueType::kFactor) {
    const TreeNode* value = Scalar(key);
    return value != nullptr && Take(ParseFactor(value->trimmed()), key, *value, sink(), out);
  }
  int64_t number = 0;
  if (!Read(key, &number)) return false;
  *out = static_cast<uint32_t>(number);
  return true;
}

bool MapReader::Read(std::string_view key, uint64_t* out) const {
  const KeyInfo& row = Row(key, {ValueType::kSeed, ValueType::kRate, ValueType::kSize});
  if (row.type == ValueType::kSize) return ReadSize(Scalar(key), row, sink(), out);
  const bool seed = row.type == ValueType::kSeed;
  const TreeNode* value = Scalar(key);
  if (value == nullptr) return false;
  uint64_t number = 0;
  if (!Take(seed ? ParseUnsigned(value->trimmed()) : ParseRate(value->trimmed()), key, *value,
            sink(), &number)) {
    return false;
  }
  if (!seed && number == 0) {
    ErrorAt(sink(), *value, absl::StrCat(ToAbsl(key), ": a rate of zero"), "remove the key");
    return false;
  }
  if (!seed && number < static_cast<uint64_t>(row.min)) {
    ErrorAt(sink(), *value, absl::StrCat(ToAbsl(key), " ", Quoted(value->text), " is too slow"),
            "at least " + FormatRate(static_cast<uint64_t>(row.min)));
    return false;
  }
  *out = number;
  return true;
}

namespace {

bool ReadDuration(const TreeNode& node, const KeyInfo& row, DiagnosticSink* sink, Duration* out) {
  Duration length;
  const bool offset = row.type == ValueType::kOffset;
  if (!Take(offset ? ParseOffset(node.trimmed()) : ParseDuration(node.trimmed()), row.key, node,
            sink, &length)) {
    return false;
  }
  if (!offset && (length.us < row.min || length.us > row.max)) {
    ErrorAt(sink, node,
            absl::StrCat(ToAbsl(row.key), " ", Quoted(node.text), " is out of range, expected ",
                         FormatDuration(Micros(row.min)), " to ", FormatDuration(Micros(row.max))));
    return false;
  }
  *out = length;
  return true;
}

// Reads a list of two durations.
bool ReadTimeRange(const TreeNode& list, const KeyInfo& row, DiagnosticSink* sink, TimeRange* out) {
  const auto scalar = [](const TreeNode& item) { return item.kind == TreeNode::Kind::kScalar; };
  if (std::any_of(list.items.begin(), list.items.end(), [](const auto& i) { return i.refused; })) {
    return false;
  }
  if (list.items.size() != 2 || !std::all_of(list.items.begin(), list.items.end(), scalar)) {
    ErrorAt(sink, list, absl::StrCat(ToAbsl(row.key), " takes ", ToAbsl(ValueTypeText(row.type))));
    return false;
  }
  TimeRange range;
  const bool first = ReadDuration(list.items[0], row, sink, &range.from);
  if (!ReadDuration(list.items[1], row, sink, &range.to) || !first) return false;
  if (range.from > range.to) {
    ErrorAt(sink, list.items[0],
            absl::StrCat(ToAbsl(row.key), " falls from ", FormatDuration(range.from), " to ",
                         FormatDuration(range.to)),
            "write [from, to]");
    return false;
  }
  *out = range;
  return true;
}

}  // namespace

bool MapReader::Read(std::string_view key, Duration* out) const {
  const KeyInfo& row = Row(key, {ValueType::kDuration, ValueType::kOffset, ValueType::kMoment});
  const TreeNode* value = Scalar(key);
  return value != nullptr && ReadDuration(*value, row, sink(), out);
}

bool MapReader::Read(std::string_view key, TimeRange* out) const {
  const KeyInfo& row = Row(key, {ValueType::kMoments});
  const TreeNode* value = Value(key);
  if (value != nullptr && value->kind == TreeNode::Kind::kList) {
    return ReadTimeRange(*value, row, sink(), out);
  }
  if (value == nullptr || Scalar(key) == nullptr) return false;
  Duration moment;
  if (!ReadDuration(*value, row, sink(), &moment)) return false;
  *out = {moment, moment};
  return true;
}

bool MapReader::Read(std::string_view key, Ppm* out) const {
  Row(key, {ValueType::kShare});
  const TreeNode* value = Scalar(key);
  return value != nullptr && Take(ParseShare(value->trimmed()), key, *value, sink(), out);
}

bool MapReader::Read(std::string_view key, LatencySpec* out) const {
  Row(key, {ValueType::kLatency});
  const TreeNode* value = Value(key);
  LatencySpec spec;
  if (value == nullptr || !LoadLatency(*value, sink(), &spec)) return false;
  *out = std::move(spec);
  return true;
}

bool MapReader::Read(std::string_view key, std::vector<int64_t>* out) const {
  const KeyInfo& row = Row(key, {ValueType::kNumbers, ValueType::kNodes});
  const TreeNode* value = Value(key);
  if (value == nullptr) return false;
  std::vector<int64_t> numbers;
  bool good = true;
  if (value->kind == TreeNode::Kind::kList) {
    for (const TreeNode& item : value->items) good &= ReadRange(item, row, sink(), &numbers);
    if (value->items.empty())
      ErrorAt(sink(), *value, absl::StrCat(ToAbsl(key), " is an empty list"));
  } else {
    good = ReadRange(*value, row, sink(), &numbers);
  }
  if (!good || numbers.empty()) return false;
  std::sort(numbers.begin(), numbers.end());
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());
  *out = std::move(numbers);
  return true;
}

bool MapReader::Read(std::string_view key, std::vector<std::string>* out) const {
  const KeyInfo& row = Row(key, {ValueType::kNames, ValueType::kZones, ValueType::kHosts});
  const TreeNode* value = Value(key);
  if (value == nullptr) return false;
  std::vector<std::string> names;
  bool good = true;
  if (value->kind == TreeNode::Kind::kList) {
    for (const TreeNode& item : value->items) good &= ReadName(item, row, sink(), &names);
  } else {
    good = ReadName(*value, row, sink(), &names);
  }
  if (!good) return false;
  *out = std::move(names);
  return true;
}

bool MapReader::Read(std::string_view key, std::map<std::string, std::string>* out) const {
  const KeyInfo& row = Row(key, {ValueType::kConfig, ValueType::kDirectives});
  const TreeNode* value = Value(key);
  if (value == nullptr) return false;
  if (row.type == ValueType::kConfig) {
    LoadConfig(*value, section_ == &kTimelineItemSection, sink(), out, context_->settings);
  } else {
    LoadDirectives(*value, sink(), out, context_->settings);
  }
  return true;
}

bool MapReader::Read(std::string_view key, Target* out) const {
  const TreeNode* value = Value(key);
  return value != nullptr && LoadTarget(*value, context_, out);
}

std::optional<size_t> MapReader::WordIndex(std::string_view key) const {
  std::string word;
  if (!Read(key, &word)) return std::nullopt;
  const std::vector<std::string_view> words = Row(key).words();
  return static_cast<size_t>(std::ranges::find(words, word) - words.begin());
}

}  // namespace gossamer::sim
