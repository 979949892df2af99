// A Command declares what may be typed for one subcommand, or for the program, and what is then
// called. The parser, the help, the manual page and the completions are all made from it. Only
// command_line.cc includes CLI11, whose header takes ten seconds to compile.
//
// Thread safety: none.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_H_
#define GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_H_

#include <cstddef>
#include <functional>
#include <initializer_list>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/gossamer_sim/run/arguments.h"
#include "tools/gossamer_sim/run/exit_code.h"

namespace gossamer::tool {

// A UsageError is thrown for a wrong command line. The program prints it and ends with kUsage.
class UsageError {
 public:
  explicit UsageError(std::string text) : text_(std::move(text)) {}
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

// Returns the position of `text` in `words`. Throws UsageError when it is none of them.
size_t OneOf(std::string_view option, const std::string& text,
             const std::vector<std::string_view>& words);

// The group of the options that every command takes, before or after its name.
inline constexpr std::string_view kEverywhere = "Everywhere";

// An Option is a flag, an option with values, or a positional.
struct Option {
  // A Reader takes a value that is not empty, once the whole line has been parsed. It throws
  // UsageError for a wrong one.
  using Reader = std::function<void(const std::string&)>;
  // A Validator returns what is wrong with a value, also with an empty one, or nothing.
  using Validator = std::string (*)(const std::string&);
  enum class FileUse { kNone, kInput, kLateInput, kOutput };
  static constexpr int kMany = 1 << 20;

  // `spec` is "-v,--verbose" for a flag, "--seed SEED" for an option, and "FILE" for a positional.
  Option(std::string_view spec, std::string description, std::string_view group_title);

  Option& Required() { return Set(&required, true); }
  // Sets how many values a list takes in all. By default it takes any number.
  Option& Count(int from, int to) { return Set(&least, from).Set(&most, to); }
  // Lets a list take all words that follow it. By default the option is repeated for each value.
  Option& Greedy() { return Set(&greedy, true); }
  // Sets the values that shells complete. The help shows a few in place of the value's name.
  Option& Words(std::vector<std::string_view> all) { return Set(&words, std::move(all)); }
  // Makes the Reader take this if the option is missing, and take an empty value too.
  Option& Default(std::string_view value) { return Set(&default_text, value).Set(&typed, value); }
  // Makes the Reader take an empty value too, which otherwise counts as a missing option.
  Option& TakesEmpty() { return Set(&takes_empty, true); }
  Option& Needs(std::string_view other) { return Set(&needs, other); }
  Option& Excludes(std::vector<std::string_view> all) { return Set(&excludes, std::move(all)); }
  Option& Validate(Validator function) { return Set(&validator, function); }
  // These say that the values are paths. Before the command runs, an input must be readable, and no
  // output may be an input. The command itself reports a late input that cannot be read.
  Option& Input() { return Set(&file_use, FileUse::kInput); }
  Option& LateInput() { return Set(&file_use, FileUse::kLateInput); }
  Option& Output() { return Set(&file_use, FileUse::kOutput); }

  bool positional() const { return spellings.empty(); }
  bool takes_value() const { return text != nullptr || list != nullptr; }
  // Returns what was typed. An empty text counts as no value.
  std::vector<std::string> Values() const;
  // Says whether the option was typed, with a value that is neither empty nor its Default.
  bool Given() const;

  std::string name;                    // the first long spelling, or that of a positional
  std::vector<std::string> spellings;  // "-v", "--verbose"
  std::string value_name;
  std::string about;
  std::string_view group;

  // The parser writes to one of these. With a Reader, `text` points to `typed`.
  bool* flag = nullptr;
  std::string* text = nullptr;
  std::vector<std::string>* list = nullptr;
  Reader read;
  std::string typed;

  bool required = false;
  bool greedy = false;
  bool takes_empty = false;
  int least = 1;
  int most = 1;
  std::vector<std::string_view> words;
  std::optional<std::string> default_text;
  std::string_view needs;
  std::vector<std::string_view> excludes;
  Validator validator = nullptr;
  FileUse file_use = FileUse::kNone;

 private:
  template <class Field, class Value>
  Option& Set(Field* field, Value value) {
    *field = std::move(value);
    return *this;
  }
};

// All texts that a Command or an Option keeps as views must outlive it.
struct Command {
  // A Section of the program's help lists some commands.
  struct Section {
    std::string_view title;
    std::string_view commands;  // separated by spaces
    bool common = false;        // --help has it too, not only --help-all
  };

  // `example_lines` begins with a newline. --help shows the first three.
  Command(std::string_view word, std::string_view description, std::string_view example_lines);

  // Options point to themselves, so they cannot be copied.
  Command(Command&&) = default;

  // Returns the arguments that the options are to fill. Once they have, `check` completes them and
  // throws UsageError for what is wrong. Then the inputs and outputs are checked, and `body` runs.
  template <class Arguments>
  Arguments* Calls(ExitCode (*body)(const Arguments&),
                   void (*check)(const Command&, Arguments*) = nullptr) {
    const auto own = std::make_shared<Arguments>();
    arguments = own;
    run = [own, body] { return body(*own); };
    if (check != nullptr) complete = [own, check](const Command& self) { check(self, own.get()); };
    return own.get();
  }

  // The options that are added from now on have this title in --help-all.
  void Group(std::string_view title) { group = title; }
  Option& Add(std::string_view spec, std::string description, bool* flag);
  Option& Add(std::string_view spec, std::string description, std::string* text);
  Option& Add(std::string_view spec, std::string description, std::optional<std::string>* text);
  Option& Add(std::string_view spec, std::string description, std::vector<std::string>* list);
  Option& Add(std::string_view spec, std::string description, Option::Reader read);
  // Adds an option whose words stand for the values of an enum, in order. The first is the default.
  template <class Enum>
  Option& AddChoice(std::string_view option, std::string description,
                    const std::vector<std::string_view>& words, Enum* out) {
    const auto read = [=](const std::string& text) {
      *out = static_cast<Enum>(OneOf(option, text, words));
    };
    return Add(option, std::move(description), read).Words(words).Default(words.front());
  }
  // Adds the positional that fills `files` with inputs. REQUIRES: Calls has been called.
  Option& AddFiles(std::string_view positional, std::string description, int least, int most);

  // Returns the command's own option with this name, or null.
  const Option* Find(std::string_view option) const;
  // Returns the first of these options that the command has and that is Given, or nothing.
  std::string FirstGiven(std::initializer_list<std::string_view> names) const;
  // Throws UsageError if any of `names` is Given: they cannot be combined with `other`.
  void Refuse(std::initializer_list<std::string_view> names, std::string_view other) const;

  // These are for the program, which must not move afterwards.
  void AddCommand(Command command);
  // Throws UsageError when there is no such command.
  const Command& CommandNamed(std::string_view word) const;

  std::string name;
  std::string about;
  std::string_view examples;
  std::string_view common;  // the options that --help describes, separated by spaces; empty: all
  std::list<Option> options;
  std::string_view group = "Options";
  std::shared_ptr<CommonArguments> arguments = std::make_shared<CommonArguments>();
  std::function<void(const Command&)> complete;
  std::function<ExitCode()> run;

  const Command* program = nullptr;  // null in the program itself
  std::list<Command> commands;
  std::vector<Section> sections;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_GOSSAMER_SIM_CLI_COMMAND_H_
