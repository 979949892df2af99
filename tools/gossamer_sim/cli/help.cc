#include "tools/gossamer_sim/cli/help.h"

#include <unistd.h>

#include <algorithm>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/text/paint.h"
#include "sim/text/text_format.h"
#include "tools/gossamer_sim/run/progress.h"

namespace gossamer::tool {
namespace {

constexpr size_t kNameColumns = 28;
constexpr size_t kMostWordsShown = 4;
constexpr size_t kFirstExamples = 3;

// Returns name and text in two columns. A long name has a line of its own.
std::string Row(const std::string& name, const std::string& text) {
  std::string lines = sim::Wrap(text, kNameColumns, 0);
  const std::string left = "  " + name;
  if (left.size() + 2 > kNameColumns) return left + "\n" + lines;
  return lines.replace(0, left.size(), left);
}

std::string OptionRow(const Option& option) {
  if (option.positional()) return Row(option.name, option.about);
  const std::string value = ValueName(option);
  return Row(Joined(option.spellings) + (value.empty() ? "" : " " + value),
             option.about + (option.required ? " (required)" : ""));
}

// Returns the positionals of a command, and then the options that most of its users need.
std::vector<const Option*> CommonOptions(const Command& command) {
  std::vector<const Option*> out;
  for (const Option& option : command.options) {
    if (option.positional() || command.common.empty()) out.push_back(&option);
  }
  for (const std::string_view name : SplitWords(command.common)) out.push_back(command.Find(name));
  return out;
}

std::string_view GroupOf(const Option& option) {
  return option.positional() ? "Arguments" : option.group;
}

class HelpWriter {
 public:
  HelpWriter(const Command& command, bool color) : command_(command), paint_(color) {}

  std::string Short() const {
    std::vector<std::string_view> lines = SplitWords(command_.examples, "\n");
    lines.resize(std::min(lines.size(), kFirstExamples));
    const std::string out =
        Head() + Commands(/*all=*/false) + Section("Examples", Joined(lines, "\n") + "\n");
    if (command_.program != nullptr) return out + FirstOptions();
    return out + "\n" + Title("More:") +
           " gossamer-sim COMMAND --help, --version, or --help-all for the other commands\n";
  }

  std::string Complete() const {
    std::string codes;
    for (const ExitCodeInfo& code : ExitCodes()) {
      codes += Row(std::string(code.code), std::string(code.about));
    }
    return Head() + Commands(/*all=*/true) + Section("Examples", command_.examples) + AllOptions() +
           Section("Exit codes", codes) + "\n" + Title("More:") + " gossamer-sim man | man -l -\n";
  }

 private:
  std::string Title(std::string_view text) const { return paint_(sim::Tone::kTitle, text); }

  std::string Section(std::string_view title, std::string_view lines) const {
    return lines.empty() ? "" : "\n" + Title(std::string(title) + ":") + "\n" + std::string(lines);
  }

  std::string Head() const {
    std::string out = command_.about + ".\n\n" + Title("Usage:") + " " + FullName(command_);
    if (command_.program == nullptr) return out + " COMMAND [OPTION]... [FILE]...\n";
    out += " [OPTION]...";
    for (const Option& option : command_.options) {
      if (!option.positional()) continue;
      const std::string name = option.name + (option.most > 2 ? "..." : "");
      out += option.required ? " " + name : " [" + name + "]";
      if (option.most == 2) out += option.least == 2 ? " " + name : " [" + name + "]";
    }
    return out + "\n";
  }

  std::string Commands(bool all) const {
    std::string out;
    for (const Command::Section& section : command_.sections) {
      std::string rows;
      for (const std::string_view word : SplitWords(section.commands)) {
        rows += Row(std::string(word), command_.CommandNamed(word).about);
      }
      if (all || section.common) out += Section(section.title, rows);
    }
    return out;
  }

  // Every option is at least named, because scripts search this text to learn what is supported.
  std::string FirstOptions() const {
    const std::vector<const Option*> common = CommonOptions(command_);
    std::string rows;
    for (const Option* option : common) rows += OptionRow(*option);
    std::vector<std::string> others;
    for (const Option* option : OptionsOf(command_)) {
      if (!std::ranges::contains(common, option)) others.append_range(option->spellings);
    }
    return Section("Common options", rows) + Section("Other options, which --help-all describes",
                                                     sim::Wrap(Joined(others, " "), 2, 0));
  }

  std::string AllOptions() const {
    const std::vector<const Option*> options = OptionsOf(command_);
    std::vector<std::string_view> groups;
    for (const Option* option : options) {
      if (!std::ranges::contains(groups, GroupOf(*option))) groups.push_back(GroupOf(*option));
    }
    std::string out;
    for (const std::string_view group : groups) {
      std::string rows;
      for (const Option* option : options) {
        if (GroupOf(*option) == group) rows += OptionRow(*option);
      }
      out += Section(group, rows);
    }
    return out;
  }

  const Command& command_;
  sim::Paint paint_;
};

}  // namespace

bool HelpInColor(const std::vector<std::string>& words) {
  ColorMode mode = ColorMode::kAuto;
  for (size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i];
    const std::string next = i + 1 < words.size() ? words[i + 1] : "";
    if (word == "--color=always" || (word == "--color" && next == "always")) {
      mode = ColorMode::kAlways;
    }
    if (word == "--color=never" || (word == "--color" && next == "never")) mode = ColorMode::kNever;
  }
  return WantsColor(mode, STDOUT_FILENO);
}

std::string ShortHelp(const Command& command, bool color) {
  return HelpWriter(command, color).Short();
}

std::string CompleteHelp(const Command& command, bool color) {
  return HelpWriter(command, color).Complete();
}

std::string FullName(const Command& command) {
  return command.program == nullptr ? command.name : command.program->name + " " + command.name;
}

const std::vector<Option>& HelpOptions() {
  static const std::vector<Option> kOptions = {
      {"-h,--help", "Print what is needed most often", kEverywhere},
      {"--help-all", "Print the complete help", kEverywhere}};
  return kOptions;
}

std::vector<const Option*> OptionsOf(const Command& command) {
  std::vector<const Option*> out;
  for (const Option& option : command.options) out.push_back(&option);
  for (const Option& option : HelpOptions()) out.push_back(&option);
  if (command.program == nullptr) return out;
  for (const Option& option : command.program->options) {
    if (option.name != "--version") out.push_back(&option);
  }
  return out;
}

std::vector<std::string> LongNames(const Option& option) {
  std::vector<std::string> names;
  for (const std::string& spelling : option.spellings) {
    if (spelling.starts_with("--")) names.push_back(spelling.substr(2));
  }
  return names;
}

std::string ValueName(const Option& option) {
  if (!option.words.empty() && option.words.size() <= kMostWordsShown)
    return Joined(option.words, "|");
  // A test rejects VALUE, so that every option names its value.
  return option.takes_value() && option.value_name.empty() ? "VALUE" : option.value_name;
}

const std::vector<ExitCodeInfo>& ExitCodes() {
  static const std::vector<ExitCodeInfo> kCodes = {
      {"0", "Pass."},
      {"1", "A finding: an expectation failed or an invariant was broken."},
      {"2", "Invalid command line or scenario."},
      {"3", "Inconclusive: the run ended before everything was decided."},
      {"4", "Not deterministic: the same scenario and seed gave a different digest."},
      {"5", "Environment error: a file cannot be read or written, or memory ran out."},
      {"70", "Internal error in the simulator."},
      {"130", "Interrupted; partial results were printed."}};
  return kCodes;
}

}  // namespace gossamer::tool
