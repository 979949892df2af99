#include "tools/gossamer_sim/cli/command.h"

#include <algorithm>

#include "core/base/strings.h"
#include "core/base/words.h"

namespace gossamer::tool {

size_t OneOf(std::string_view option, const std::string& text,
             const std::vector<std::string_view>& words) {
  const auto found = std::find(words.begin(), words.end(), text);
  if (found == words.end()) {
    throw UsageError(std::string(option) + ": unknown value " + Quoted(text) +
                     Suggestion(text, words));
  }
  return static_cast<size_t>(found - words.begin());
}

Option::Option(std::string_view spec, std::string description, std::string_view group_title)
    : about(std::move(description)), group(group_title) {
  const size_t space = spec.find(' ');
  if (space != std::string_view::npos) value_name = spec.substr(space + 1);
  for (const std::string_view word : SplitWords(spec.substr(0, space), ",")) {
    if (word.starts_with('-')) spellings.emplace_back(word);
    if (!name.starts_with("--")) name = word;
  }
}

std::vector<std::string> Option::Values() const {
  std::vector<std::string> values;
  if (list != nullptr) values = *list;
  if (text != nullptr && !text->empty()) values = {*text};
  return values;
}

bool Option::Given() const {
  return flag != nullptr ? *flag : !Values().empty() && typed != default_text;
}

Command::Command(std::string_view word, std::string_view description,
                 std::string_view example_lines)
    : name(word), about(description), examples(example_lines.substr(1)) {}

Option& Command::Add(std::string_view spec, std::string description, bool* flag) {
  Option& option = options.emplace_back(spec, std::move(description), group);
  option.flag = flag;
  return option;
}

Option& Command::Add(std::string_view spec, std::string description, std::string* text) {
  Option& option = options.emplace_back(spec, std::move(description), group);
  option.text = text;
  return option;
}

Option& Command::Add(std::string_view spec, std::string description,
                     std::optional<std::string>* text) {
  return Add(spec, std::move(description), [text](const std::string& value) { *text = value; })
      .TakesEmpty();
}

Option& Command::Add(std::string_view spec, std::string description,
                     std::vector<std::string>* list) {
  Option& option = options.emplace_back(spec, std::move(description), group);
  option.list = list;
  return option.Count(1, Option::kMany);
}

Option& Command::Add(std::string_view spec, std::string description, Option::Reader read) {
  Option& option = options.emplace_back(spec, std::move(description), group);
  option.text = &option.typed;
  option.read = std::move(read);
  return option;
}

Option& Command::AddFiles(std::string_view positional, std::string description, int least,
                          int most) {
  Option& option = Add(positional, std::move(description), &arguments->files);
  option.required = least > 0;
  return option.Count(least, most).Greedy().Input();
}

const Option* Command::Find(std::string_view option) const {
  const auto found = std::ranges::find(options, option, &Option::name);
  return found == options.end() ? nullptr : &*found;
}

std::string Command::FirstGiven(std::initializer_list<std::string_view> names) const {
  for (const std::string_view one : names) {
    if (const Option* option = Find(one); option != nullptr && option->Given()) return option->name;
  }
  return {};
}

void Command::Refuse(std::initializer_list<std::string_view> names, std::string_view other) const {
  const std::string given = FirstGiven(names);
  if (!given.empty()) throw UsageError(given + " cannot be combined with " + std::string(other));
}

void Command::AddCommand(Command command) {
  commands.emplace_back(std::move(command)).program = this;
}

const Command& Command::CommandNamed(std::string_view word) const {
  std::vector<std::string_view> known;
  for (const Command& command : commands) {
    if (command.name == word) return command;
    known.push_back(command.name);
  }
  throw UsageError("unknown command " + Quoted(word) + Suggestion(word, known));
}

}  // namespace gossamer::tool
