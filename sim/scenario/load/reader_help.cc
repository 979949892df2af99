#include "sim/scenario/load/reader_help.h"

#include <utility>

#include "core/cluster/settings/config_options.h"
#include "sim/scenario/load/reader.h"

namespace gossamer::sim {
namespace {

// Returns where below this section `key` would be right: "target", "cluster: config"; nothing when
// it would be nowhere.
std::string PlaceBelow(const SectionInfo& section, std::string_view key, int depth) {
  for (const KeyInfo& row : section.keys) {
    const bool option = row.type == ValueType::kConfig && FindOption(key) != nullptr;
    const bool here = row.child != Section::kNone && SchemaSection(row.child).Find(key) != nullptr;
    if (option || here) return std::string(row.key);
  }
  for (const KeyInfo& row : section.keys) {
    if (row.child == Section::kNone || depth == 0) continue;
    const std::string below = PlaceBelow(SchemaSection(row.child), key, depth - 1);
    if (!below.empty()) return std::string(row.key) + ": " + below;
  }
  return "";
}

}  // namespace

std::string TypographyHelp(std::string_view text) {
  constexpr std::pair<std::string_view, std::string_view> kTyped[] = {
      {"\u201c", "\""}, {"\u201d", "\""}, {"\u201e", "\""}, {"\u2018", "'"},  {"\u2019", "'"},
      {"\u2013", "-"},  {"\u2014", "-"},  {"\u2212", "-"},  {"\u2026", "..."}};
  for (const auto& [character, typed] : kTyped) {
    if (text.find(character) == std::string_view::npos) continue;
    return "'" + std::string(character) + "' is a typographic character: type " +
           std::string(typed) + " in its place";
  }
  return "";
}

std::string HelpForKey(const SectionInfo& section, std::string_view key) {
  std::string below = PlaceBelow(section, key, 0);
  if (below.empty()) {
    std::string nearest = NearestHelp(key, section.KeyNames());
    if (nearest.starts_with("nearest")) return nearest;
    below = PlaceBelow(section, key, 1);
    if (below.empty()) return nearest;
  }
  return "it belongs in " + below + ": {" + std::string(key) + ": ...}";
}

}  // namespace gossamer::sim
