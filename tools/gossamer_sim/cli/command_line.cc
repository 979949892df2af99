#include "tools/gossamer_sim/cli/command_line.h"

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "CLI/App.hpp"
#include "CLI/Config.hpp"
#include "CLI/Formatter.hpp"
#include "absl/strings/str_replace.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/gossamer_sim/cli/cluster_arguments.h"
#include "tools/gossamer_sim/cli/command_files.h"
#include "tools/gossamer_sim/cli/help.h"
#include "tools/gossamer_sim/run/build_info.h"
#include "tools/gossamer_sim/run/run_pool.h"

namespace gossamer::tool {
namespace {

void AddGlobalOptions(Command* program) {
  CommonArguments* const a = program->arguments.get();
  program->options.emplace_back("--version", "Print version, build and digest version",
                                kEverywhere);
  program->Group(kEverywhere);
  program->Add("-q,--quiet", "Print no progress and no header line", &a->quiet);
  program->AddChoice("--progress",
                     "auto: a status line on a terminal, else plain; plain: a line every 10 s",
                     {"auto", "plain", "none"}, &a->progress);
  program->AddChoice("--color",
                     "auto: on a terminal unless NO_COLOR is set, or if CLICOLOR_FORCE is set",
                     {"auto", "always", "never"}, &a->color);
}

// Tells CLI11 the options of a command.
void Declare(const Command& command, CLI::App* app) {
  app->set_help_all_flag("--help-all");
  for (const Option& option : command.options) {
    const std::string names = option.positional() ? option.name : Joined(option.spellings, ",");
    if (option.flag != nullptr) app->add_flag(names, *option.flag);
    if (!option.takes_value()) continue;
    CLI::Option* const added = option.list != nullptr ? app->add_option(names, *option.list)
                                                      : app->add_option(names, *option.text);
    if (option.list != nullptr && option.most < Option::kMany)
      added->expected(option.least, option.most);
    added->required(option.required)->allow_extra_args(option.greedy);
    if (option.validator != nullptr) added->check(option.validator);
  }
  for (const Option& option : command.options) {
    if (!option.needs.empty()) app->get_option(option.name)->needs(std::string(option.needs));
    for (const std::string_view other : option.excludes) {
      app->get_option(option.name)->excludes(std::string(other));
    }
  }
}

// Returns the option of `command` that is spelled so, or null.
const Option* OptionSpelled(const Command& command, std::string_view spelling) {
  for (const Option* option : OptionsOf(command)) {
    if (std::ranges::contains(option->spellings, spelling)) return option;
  }
  return nullptr;
}

// Returns the option of `command` that `word` ("--seed", "--seed=3", "-q") names. Throws UsageError
// when there is none.
const Option& OptionNamed(const Command& command, std::string_view word) {
  const bool is_long = word.starts_with("--");
  const std::string_view spelling = word.substr(0, is_long ? word.find('=') : 2);
  if (const Option* option = OptionSpelled(command, spelling)) return *option;
  std::vector<std::string> names;
  for (const Option* option : OptionsOf(command)) names.append_range(LongNames(*option));
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string_view nearest = is_long ? NearestWord(spelling.substr(2), known) : "";
  throw UsageError("unknown option " + Quoted(spelling) +
                   (nearest.empty() ? "; see " + FullName(command) + " --help"
                                    : "; did you mean '--" + std::string(nearest) + "'?"));
}

// Throws UsageError for a word that is no command, and for an option that its command has not:
// CLI11's own messages for these do not help. Returns the command, or `program` when none is named.
const Command& CheckWords(const Command& program, const std::vector<std::string>& words) {
  const Command* scope = &program;
  for (size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    const std::string& word = words[i];
    if (word.size() < 2 || word.front() != '-') {
      if (scope == &program) scope = &program.CommandNamed(WithoutPasswords({word}).front());
      continue;
    }
    if (word == "--version" || !OptionNamed(*scope, word).takes_value() || word.contains('='))
      continue;
    if (++i == words.size()) break;
    const std::string& next = words[i];
    if (OptionSpelled(*scope, next.starts_with("--") ? next.substr(0, next.find('=')) : next) !=
        nullptr) {
      throw UsageError(word + " needs a value, but the next word is the option " + next +
                       "; write " + word + "=" + next + " if it is meant as one");
    }
  }
  return *scope;
}

void ReadValues(const Command& command, const CLI::App& parsed) {
  for (const Option& option : command.options) {
    if (!option.read) continue;
    const bool has_value =
        option.takes_empty ? parsed.count(option.name) > 0 : !option.typed.empty();
    if (has_value || option.default_text) option.read(option.typed);
  }
}

ExitCode Execute(const Command& command, const CLI::App& parsed,
                 const std::vector<std::string>& words) {
  ReadValues(*command.program, *parsed.get_parent());
  const CommonArguments& global = *command.program->arguments;
  CommonArguments& own = *command.arguments;
  own.quiet = global.quiet;
  own.progress = global.progress;
  own.color = global.color;
  own.typed = command.program->name;
  for (const std::string& word : WithoutPasswords(words)) own.typed += " " + ShellWord(word);
  ReadValues(command, parsed);
  if (command.complete) command.complete(command);
  CatchInterrupts();
  const ExitCode code = CheckCommandFiles(command);
  return code == ExitCode::kPass ? command.run() : code;
}

std::string TextOf(const CLI::ParseError& error, const Command& command,
                   const std::vector<std::string>& words) {
  std::string what = command.program == nullptr ? "a command is required" : error.what();
  if (const size_t type = what.find(" TEXT "); type != std::string::npos) {
    what.replace(type, 6, " value ");
  }
  // CLI11 repeats the arguments that it did not expect.
  const std::vector<std::string> safe = WithoutPasswords(words);
  for (size_t i = 0; i < words.size(); ++i) {
    if (words[i] != safe[i]) absl::StrReplaceAll({{words[i], safe[i]}}, &what);
  }
  return what + "; see " + FullName(command) + " --help";
}

ExitCode ParseAndExecute(const Command& program, const std::vector<std::string>& words) {
  const Command& named = CheckWords(program, words);
  ExitCode code = ExitCode::kPass;
  CLI::App app("", program.name);
  app.require_subcommand(1)->set_version_flag("--version", VersionText());
  Declare(program, &app);
  for (const Command& command : program.commands) {
    CLI::App* const subcommand = app.add_subcommand(command.name)->fallthrough();
    Declare(command, subcommand);
    subcommand->callback([&, subcommand] { code = Execute(command, *subcommand, words); });
  }
  try {
    // CLI11 takes the words from the back.
    app.parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::CallForHelp&) {
    std::fputs(ShortHelp(named, HelpInColor(words)).c_str(), stdout);
  } catch (const CLI::CallForAllHelp&) {
    std::fputs(CompleteHelp(named, HelpInColor(words)).c_str(), stdout);
  } catch (const CLI::CallForVersion& version) {
    std::puts(version.what());
  } catch (const CLI::ParseError& error) {
    return Fail(ExitCode::kUsage, TextOf(error, named, words));
  }
  return code;
}

}  // namespace

ExitCode RunCommandLine(Command* program, int argc, const char* const* argv) {
  AddGlobalOptions(program);
  std::vector<std::string> words(argv + std::min(argc, 1), argv + argc);
  // `help run` means `run --help`.
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  try {
    return ParseAndExecute(*program, words);
  } catch (const UsageError& error) {
    return Fail(ExitCode::kUsage, error.text());
  }
}

}  // namespace gossamer::tool
