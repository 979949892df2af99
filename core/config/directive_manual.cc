#include "core/config/directive_manual.h"

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/cluster/settings/config_options.h"
#include "core/config/directives.h"

namespace gossamer::server {
namespace {

std::string RangeText(int64_t min, int64_t max) {
  if (max < INT32_MAX) return std::to_string(min) + " to " + std::to_string(max);
  return min <= INT32_MIN ? "integer" : std::to_string(min) + " or more";
}

std::string ValuesOf(const Directive& directive) {
  if (directive.set != nullptr) return std::string(directive.syntax);
  switch (directive.type) {
    case Directive::Type::kYesNo:
      return "yes, no";
    case Directive::Type::kInteger:
      return RangeText(directive.min, directive.max);
    case Directive::Type::kMemory:
      if (directive.min < 0) return "bytes or -1";
      return directive.min == 0 ? "bytes" : "bytes, " + RangeText(directive.min, INT64_MAX);
    case Directive::Type::kChoice:
      return Joined(directive.choices);
    default:
      return std::string(directive.syntax);
  }
}

std::string ValuesOf(const OptionInfo& option) {
  switch (option.type) {
    case OptionType::kYesNo:
      return option.words.empty() ? "yes, no" : "yes, no, " + std::string(option.words);
    case OptionType::kBytes:
      return "bytes";
    case OptionType::kText:
      return "text";
    case OptionType::kWord:
      return Joined(SplitWords(option.words));
    default:
      return RangeText(option.min, option.max);
  }
}

std::string SupportOf(const Directive* directive) {
  if (directive == nullptr || directive->reason.empty()) return "obeyed";
  if (directive->support == Support::kObeyed) {
    return "obeyed **in part.** " + std::string(directive->reason);
  }
  if (directive->support == Support::kRefused)
    return "**refused.** " + std::string(directive->reason);
  const char* const state =
      directive->support == Support::kMeaningless ? "**no effect.** " : "**not implemented.** ";
  return state + std::string(directive->reason);
}

}  // namespace

std::string DirectiveTable() {
  const ServerConfig defaults;
  std::string table =
      "| Directive | Values | Default | CONFIG SET | State |\n|---|---|---|---|---|\n";
  for (const std::string& name : DirectiveNames()) {
    const Directive* const directive = FindDirective(name);
    table += "| `" + name + "`";
    for (const DirectiveAlias& alias : DirectiveAliases()) {
      if (alias.name == name) table += ", `" + std::string(alias.alias) + "`";
    }
    std::string value;
    DirectiveText(name, defaults, &value);
    table += " | " + (directive != nullptr ? ValuesOf(*directive) : ValuesOf(*FindOption(name))) +
             " | " + (value.empty() ? "" : "`" + value + "`") + " | " +
             (IsSettable(name) ? "yes" : "no") + " | " + SupportOf(directive) + " |\n";
  }
  return table;
}

}  // namespace gossamer::server
