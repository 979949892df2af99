#include "core/node/admin/config_info.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/cluster/settings/config_options.h"
#include "core/commands/util/glob.h"
#include "core/commands/util/secrets.h"
#include "core/config/directives.h"

namespace gossamer::server {
namespace {

bool IsHiddenDirective(std::string_view name) {
  const Directive* const directive = FindDirective(name);
  return directive != nullptr && directive->hidden;
}

// Returns each name of a directive that a pattern matches, in alphabetical order.
std::vector<std::string> MatchingNames(std::span<const std::string_view> patterns) {
  std::vector<std::string> names = DirectiveNames();
  for (const DirectiveAlias& alias : DirectiveAliases()) names.emplace_back(alias.alias);
  std::erase_if(names, [patterns](const std::string& name) {
    const bool hidden = IsHiddenDirective(name);
    return std::ranges::none_of(patterns, [&](std::string_view pattern) {
      return hidden ? Lower(pattern) == name : GlobMatches(Lower(pattern), name);
    });
  });
  std::ranges::sort(names);
  return names;
}

// The values that a directive takes. Some types have a field that says more.
struct ValueKind {
  std::string_view type;
  std::string_view field = {};
  std::vector<std::string> items = {};
};

ValueKind NumericKind(auto min, auto max) {
  return {"numeric", "range", {std::to_string(min), std::to_string(max)}};
}

ValueKind EnumKind(std::span<const std::string_view> words) {
  return {"enum", "values", {words.begin(), words.end()}};
}

ValueKind KindOfDirective(const Directive& row) {
  switch (row.type) {
    case Directive::Type::kYesNo:
      return {"bool"};
    case Directive::Type::kInteger:
      return NumericKind(row.min, row.max);
    case Directive::Type::kMemory:
      return NumericKind(row.min, static_cast<uint64_t>(row.max));
    case Directive::Type::kChoice:
      return EnumKind(row.choices);
    case Directive::Type::kText:
      break;
  }
  // Valkey calls those special that it does not store as they are given.
  const bool is_list = row.set != nullptr && row.most_words > 1;
  return {is_list || row.name == "dir" || row.name == "notify-keyspace-events" ? "special"
                                                                               : "string"};
}

ValueKind KindOfOption(const OptionInfo& option) {
  switch (option.type) {
    case OptionType::kYesNo:
      if (option.words.empty()) return {"bool"};
      return EnumKind(SplitWords("no yes " + std::string(option.words)));
    case OptionType::kText:
      return {"string"};
    case OptionType::kWord:
      return EnumKind(SplitWords(option.words));
    default:
      return NumericKind(option.min, option.max);
  }
}

std::vector<std::string> FlagsOfDirective(std::string_view name, const ValueKind& kind) {
  const Directive* const row = FindDirective(CanonicalName(name));
  const bool takes_list = kind.type == "special" || kind.type == "enum";
  std::vector<std::string> flags;
  if (!IsSettable(name)) flags.emplace_back("immutable");
  if (IsSecretDirective(name)) flags.emplace_back("sensitive");
  if (takes_list && row != nullptr && row->most_words > 1) flags.emplace_back("multi-arg");
  if (IsHiddenDirective(name)) flags.emplace_back("hidden");
  if (IsProtected(name)) flags.insert(flags.end(), {"protected", "deny-loading"});
  if (CanonicalName(name) != name) flags.emplace_back("alias");
  // CONFIG SET reads these files again even if the name stays the same.
  if (name.starts_with("tls-") && (name.ends_with("-file") || name.ends_with("-dir"))) {
    flags.emplace_back("volatile");
  }
  return flags;
}

// Returns another name of the directive, or nothing.
std::string_view OtherNameOf(std::string_view name) {
  for (const DirectiveAlias& alias : DirectiveAliases()) {
    if (alias.alias == name) return alias.name;
    if (alias.name == name) return alias.alias;
  }
  return {};
}

void DescribeDirective(std::string_view name, ReplyWriter* w) {
  const Directive* const row = FindDirective(CanonicalName(name));
  const ValueKind kind =
      row != nullptr ? KindOfDirective(*row) : KindOfOption(*FindOption(CanonicalName(name)));
  const std::string_view alias = OtherNameOf(name);
  const auto write_text = [w](std::string_view field, std::string_view text) {
    w->Bulk(field);
    w->Bulk(text);
  };
  const auto write_list = [w](std::string_view field, const std::vector<std::string>& items) {
    w->Bulk(field);
    w->Array(items.size());
    for (const std::string& item : items) w->Bulk(item);
  };
  w->Map(3 + (alias.empty() ? 0 : 1) + (kind.field.empty() ? 0 : 1));
  write_text("name", name);
  write_text("type", kind.type);
  write_list("flags", FlagsOfDirective(name, kind));
  if (!alias.empty()) write_text("alias", alias);
  if (!kind.field.empty()) write_list(kind.field, kind.items);
}

}  // namespace

void ConfigGet(Call& call, const ServerConfig& config) {
  const std::vector<std::string> names = MatchingNames(call.words.subspan(2));
  call.reply.Map(names.size());
  for (const std::string& name : names) {
    std::string text;
    const bool known = DirectiveText(name, config, &text);
    GOSSAMER_CHECK(known);
    call.reply.Bulk(name);
    call.reply.Bulk(text);
  }
}

void ConfigInfo(Call& call) {
  const std::vector<std::string> names = MatchingNames(call.words.subspan(2));
  call.reply.Array(names.size());
  for (const std::string& name : names) DescribeDirective(name, &call.reply);
}

}  // namespace gossamer::server
