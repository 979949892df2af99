// This file reads and writes cluster options, which a Scenario keeps in Valkey's notation.
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "sim/scenario/layout/zones.h"
#include "sim/scenario/load/load_directives.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/load/writer.h"
#include "sim/scenario/types/units.h"

namespace gossamer::sim {
namespace {

// Writes a duration in whole units of `unit` microseconds, as Valkey's configuration does.
bool TranslateDuration(const TreeNode& value, const OptionInfo& info, DiagnosticSink* sink,
                       std::string* text) {
  const Parsed<Duration> length = ParseDuration(value.trimmed());
  const int64_t unit = info.type == OptionType::kSeconds ? 1'000'000 : 1'000;
  if (!length.ok()) {
    const bool bare = IsNumber(value.text);
    const std::string valkey = unit == 1'000 ? "milliseconds: write " + value.text + "ms"
                                             : "seconds: write " + value.text + "s";
    ErrorAt(sink, value, absl::StrCat(ToAbsl(info.name), ": ", length.error().message),
            bare ? "Valkey counts it in " + valkey : length.error().help);
    return false;
  }
  if (length.value().us % unit != 0) {
    ErrorAt(sink, value,
            absl::StrCat(ToAbsl(info.name), ": ", Quoted(value.text), " is not a whole number of ",
                         unit == 1'000 ? "milliseconds" : "seconds"));
    return false;
  }
  *text = std::to_string(length.value().us / unit);
  return true;
}

// Translates an option's value from the scenario's notation into Valkey's.
bool Translate(const TreeNode& value, const OptionInfo& info, DiagnosticSink* sink,
               std::string* text) {
  const std::string name(info.name);
  switch (info.type) {
    case OptionType::kMillis:
    case OptionType::kSeconds:
      return TranslateDuration(value, info, sink, text);
    case OptionType::kYesNo: {
      if (!info.words.empty() && value.text == info.words) break;
      const Parsed<bool> yes = ParseBoolean(value.trimmed());
      if (!yes.ok()) {
        ErrorAt(sink, value, absl::StrCat(name, ": ", yes.error().message),
                info.words.empty() ? yes.error().help
                                   : "expected true, false or " + std::string(info.words));
        return false;
      }
      *text = yes.value() ? "yes" : "no";
      return true;
    }
    case OptionType::kBytes: {
      const Parsed<uint64_t> size =
          SameValue(value.text, "0") ? Parsed<uint64_t>(0) : ParseSize(value.trimmed());
      if (!size.ok()) {
        ErrorAt(sink, value, absl::StrCat(name, ": ", size.error().message), size.error().help);
        return false;
      }
      *text = std::to_string(size.value());
      return true;
    }
    case OptionType::kInteger:
    case OptionType::kPort: {
      const Parsed<int64_t> number = ParseInteger(value.trimmed());
      if (!number.ok()) {
        ErrorAt(sink, value, absl::StrCat(name, ": ", number.error().message));
        return false;
      }
      *text = std::to_string(number.value());
      return true;
    }
    case OptionType::kText:
    case OptionType::kWord:
      break;
  }
  *text = value.text;
  return true;
}

void LoadOption(const TreeNode& key, const TreeNode& value, bool running, DiagnosticSink* sink,
                std::map<std::string, std::string>* config) {
  if (key.refused || value.refused) return;
  const OptionInfo* info = FindOption(key.text);
  if (info == nullptr && IsSimulatedDirective(key.text)) {
    ErrorAt(sink, key, Quoted(key.text) + " is not a cluster option",
            running ? "change it with `action: command` and CONFIG SET"
                    : "set it under workload.server");
    return;
  }
  if (info == nullptr) {
    const std::string_view nearest = NearestOption(key.text);
    ErrorAt(sink, key, "unknown option " + Quoted(key.text),
            nearest.empty() ? "" : "nearest is '" + std::string(nearest) + "'");
    return;
  }
  if (running && info->fixed) {
    ErrorAt(sink, key, absl::StrCat("option ", Quoted(key.text), " cannot be changed at runtime"));
    return;
  }
  if (value.kind != TreeNode::Kind::kScalar) {
    ErrorAt(sink, value,
            absl::StrCat(key.text, " takes a single value, not ", ToAbsl(KindText(value))));
    return;
  }
  std::string text;
  if (!Translate(value, *info, sink, &text)) return;
  ClusterOptions scratch;
  if (const absl::Status set = ApplyOption(key.text, text, &scratch); !set.ok()) {
    ErrorAt(sink, value, std::string(set.message()));
    return;
  }
  (*config)[key.text] = std::move(text);
}

// Returns an option's value, which the scenario keeps in Valkey's notation, in that of the
// language.
std::string OptionValue(std::string_view name, const std::string& text) {
  const OptionInfo* info = FindOption(name);
  const OptionType type = info == nullptr ? OptionType::kText : info->type;
  switch (type) {
    case OptionType::kMillis:
    case OptionType::kSeconds:
      return FormatDuration(type == OptionType::kMillis ? Millis(std::stoll(text))
                                                        : Seconds(std::stoll(text)));
    case OptionType::kYesNo:
      return text == "yes" ? "true" : text == "no" ? "false" : text;
    case OptionType::kBytes:
      return text == "0" ? text : text + "B";
    case OptionType::kInteger:
    case OptionType::kPort:
      return text;
    case OptionType::kText:
    case OptionType::kWord:
      break;
  }
  return InFlow(text);
}

}  // namespace

void LoadConfig(const TreeNode& node, bool running, DiagnosticSink* sink,
                std::map<std::string, std::string>* config, SettingsOf settings) {
  if (node.kind != TreeNode::Kind::kMap) {
    ErrorAt(sink, node,
            absl::StrCat("config takes a map of cluster-* options, not ", ToAbsl(KindText(node))));
    return;
  }
  for (size_t i = 0; i < node.keys.size(); ++i) {
    const OptionInfo* const option = FindOption(node.keys[i].text);
    if (settings == SettingsOf::kBinary && option == nullptr) {
      LoadDirective(node.keys[i], node.items[i], settings, sink, config);
      continue;
    }
    LoadOption(node.keys[i], node.items[i], running, sink, config);
    if (settings == SettingsOf::kModel && option != nullptr && !option->used() &&
        config->contains(node.keys[i].text)) {
      sink->Add(Severity::kWarning, node.keys[i].place, node.keys[i].length,
                absl::StrCat("option ", Quoted(node.keys[i].text),
                             " has no effect on a simulated cluster, except with --binary"));
    }
  }
}

std::string ConfigText(const std::map<std::string, std::string>& config) {
  const auto entry = [](const auto& one) {
    return absl::StrCat(one.first, ": ", OptionValue(one.first, one.second));
  };
  return absl::StrCat("{", JoinedOf(config, entry), "}");
}

}  // namespace gossamer::sim
