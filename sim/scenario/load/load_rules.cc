// The section `rules`.
#include <utility>

#include "core/cluster/settings/bugs.h"
#include "sim/scenario/load/fields.h"
#include "sim/scenario/load/load_parts.h"
#include "sim/scenario/types/releases.h"

namespace gossamer::sim {
namespace {

struct RulesWithBugs {
  std::string base;
  std::vector<std::string> bugs;
};

// Reads a rule set, or a version that stands for one.
void LoadRuleSet(const MapReader& reader, std::string_view key, std::string* rules) {
  const TreeNode* value = reader.Scalar(key);
  if (value == nullptr) return;
  const Parsed<RulesChoice> choice = ParseRules(value->text);
  if (!choice.ok()) {
    ErrorAt(reader.sink(), *value, choice.error().message, choice.error().help);
    return;
  }
  *rules = choice.value().rules;
  if (choice.value().note.empty()) return;
  reader.sink()->Add(Severity::kNote, value->place, value->length, choice.value().note);
}

void ReadBase(const MapReader& reader, RulesWithBugs* rules) {
  LoadRuleSet(reader, "base", &rules->base);
}

constexpr KeyInfo kRulesKeys[] = {
    Key("base", Member<&RulesWithBugs::base>().ReadBy<ReadBase>(),
        "rule set or server version that the nodes follow", {.required = true, .words = RuleNames}),
    Key("bugs", Member<&RulesWithBugs::bugs>(), "bugs to plant in the rule set",
        {.words = BugNames}),
};

}  // namespace

constexpr SectionInfo kRulesSection = {"rules", "rules with bugs", kRulesKeys};

void LoadRules(const MapReader& parent, std::string* base, std::vector<Bug>* bugs) {
  const TreeNode* value = parent.Value("rules");
  if (value == nullptr) return;
  if (value->kind != TreeNode::Kind::kMap) return LoadRuleSet(parent, "rules", base);
  RulesWithBugs rules = {.base = *base, .bugs = {}};
  parent.Read("rules", &rules);
  *base = rules.base;
  for (const std::string& name : rules.bugs) bugs->push_back(*FindBug(name));
}

void LoadOwnRules(const MapReader& parent, std::optional<std::string>* rules,
                  std::vector<Bug>* bugs) {
  std::string base;
  LoadRules(parent, &base, bugs);
  if (!base.empty()) *rules = std::move(base);
}

std::string RulesText(const std::optional<std::string>& base, const std::vector<Bug>& bugs) {
  if (!base || bugs.empty()) return base.value_or("");
  RulesWithBugs rules = {.base = *base, .bugs = {}};
  for (const Bug bug : bugs) rules.bugs.emplace_back(InfoOf(bug).name);
  return MapWriter(Section::kRules, rules).Braces();
}

}  // namespace gossamer::sim
