#include "core/commands/table/categories.h"

#include <algorithm>

namespace gossamer {

std::vector<std::string_view> CategoriesOf(const Command& command) {
  std::vector<std::string_view> names;
  // EVAL_RO and its like run what may do anything.
  const bool reads =
      command.Has(CommandFlag::kReadOnly) && command.category != Category::kScripting;
  if (command.Has(CommandFlag::kWrite)) names.emplace_back("@write");
  if (reads) names.emplace_back("@read");
  if (command.Has(CommandFlag::kAdmin)) names.emplace_back("@admin");
  if (command.Has(CommandFlag::kPubsub)) names.emplace_back("@pubsub");
  if (command.Has(CommandFlag::kBlocking)) names.emplace_back("@blocking");
  names.emplace_back(command.Has(CommandFlag::kFast) ? "@fast" : "@slow");
  constexpr std::array<std::string_view, 19> kNames = {
      "",        "@admin",     "@bitmap",      "@connection", "",
      "@geo",    "@hash",      "@hyperloglog", "@keyspace",   "@keyspace",
      "@list",   "@scripting", "@set",         "@sortedset",  "@sortedset",
      "@stream", "@string",    "@transaction", "@pathhash"};
  const std::string_view own = kNames[static_cast<size_t>(command.category)];
  if (!own.empty()) names.push_back(own);
  const bool dangerous =
      command.Has(CommandFlag::kAdmin) || command.category == Category::kAdministration ||
      command.category == Category::kDangerous ||
      command.category == Category::kKeyspaceDangerous || command.category == Category::kSort;
  if (command.category == Category::kSort) names.insert(names.end(), {"@set", "@list"});
  if (dangerous) names.emplace_back("@dangerous");
  std::ranges::sort(names, {}, [](std::string_view name) {
    return std::ranges::find(kCategoryNames, name.substr(1));
  });
  return names;
}

bool IsCategory(std::string_view name) {
  return std::find(kCategoryNames.begin(), kCategoryNames.end(), name) != kCategoryNames.end();
}

bool IsInCategory(const Command& command, std::string_view name) {
  const std::vector<std::string_view> own = CategoriesOf(command);
  return std::any_of(own.begin(), own.end(),
                     [name](std::string_view one) { return one.substr(1) == name; });
}

}  // namespace gossamer
