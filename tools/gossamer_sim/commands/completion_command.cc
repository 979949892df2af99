// `completion` prints a shell's completion script, from what the commands declare.
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/words.h"
#include "tools/gossamer_sim/cli/help.h"
#include "tools/gossamer_sim/commands/commands.h"

namespace gossamer::tool {
namespace {

struct CompletionArguments : CommonArguments {
  std::string shell;
  const Command* program = nullptr;
};

using Words = std::vector<std::string_view>;

// Returns the first line of a description, without the single quotes that would end a quoted word.
std::string Quotable(const std::string& text) {
  std::string out;
  for (const char c : text.substr(0, text.find('\n'))) {
    if (c != '\'') out += c;
  }
  return out;
}

std::vector<std::string> LongOptions(const Command& command) {
  std::vector<std::string> out;
  for (const Option* option : OptionsOf(command)) {
    for (const std::string& name : LongNames(*option)) out.push_back("--" + name);
  }
  return out;
}

// Returns the words that a command takes besides its options, or nothing when it takes files.
Words PositionalWords(const Command& command) {
  for (const Option& option : command.options) {
    if (option.positional()) return option.words;
  }
  return {};
}

// ---- bash ----

std::string BashCommand(const Command& command) {
  const std::string& name = command.name;
  std::string out;
  for (const Option* option : OptionsOf(command)) {
    const Words& words = option->words;
    for (const std::string& option_name : LongNames(*option)) {
      if (words.empty() || option->positional()) continue;
      out += "    '" + name + " --" + option_name + "') words='" + Joined(words, " ") + "' ;;\n";
    }
  }
  out += "    '" + name + " '*)\n      if [[ $cur == -* ]]; then\n        words='" +
         Joined(LongOptions(command), " ") + "'\n      else\n        words='" +
         Joined(PositionalWords(command), " ") + "'\n      fi\n      ;;\n";
  return out;
}

std::string Bash(const Command& program) {
  std::vector<std::string> commands;
  std::string cases;
  for (const Command& command : program.commands) {
    commands.push_back(command.name);
    cases += BashCommand(command);
  }
  return R"(# bash completion for gossamer-sim; source <(gossamer-sim completion bash)
_gossamer_sim() {
  local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD - 1]} command='' words='' i
  for ((i = 1; i < COMP_CWORD; i++)); do
    if [[ ${COMP_WORDS[i]} != -* ]]; then
      command=${COMP_WORDS[i]}
      break
    fi
  done
  case "$command $prev" in
)" + cases +
         "    *) words='" + Joined(commands, " ") + " " + Joined(LongOptions(program), " ") +
         R"(' ;;
  esac
  # Without words bash offers files.
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$cur")
}
complete -o default -F _gossamer_sim gossamer-sim
)";
}

// ---- zsh ----

// Returns a description for zsh, with a backslash before each character that means something to zsh
// there.
std::string ZshText(const std::string& text) {
  std::string out;
  for (const char c : Quotable(text)) {
    if (c == '[' || c == ']' || c == ':') out += '\\';
    out += c;
  }
  return out;
}

std::string ZshAction(const Words& words) {
  return words.empty() ? "_files" : "(" + Joined(words, " ") + ")";
}

std::string ZshCommand(const Command& command) {
  const std::string& name = command.name;
  std::string out = "        " + name + ")\n          _arguments";
  for (const Option* option : OptionsOf(command)) {
    const Words& words = option->words;
    if (option->positional()) {
      out += " \\\n            '*:" + ZshText(option->name) + ":" + ZshAction(words) + "'";
      continue;
    }
    for (const std::string& long_name : LongNames(*option)) {
      out += " \\\n            '--" + long_name + "[" + ZshText(option->about) + "]";
      out += option->takes_value() ? ":value:" + ZshAction(words) + "'" : "'";
    }
  }
  return out + "\n          ;;\n";
}

std::string Zsh(const Command& program) {
  std::string commands;
  std::string cases;
  for (const Command& command : program.commands) {
    commands += "        '" + command.name + ":" + ZshText(command.about) + "'\n";
    cases += ZshCommand(command);
  }
  return R"(#compdef gossamer-sim
# zsh completion for gossamer-sim; put it into a directory of $fpath as _gossamer-sim.
_gossamer_sim() {
  local state
  local -a commands
  _arguments -C '--help[Print help]' '--help-all[Print the complete help]' \
    '--version[Print the version]' '1: :->command' '*:: :->rest'
  case $state in
    command)
      commands=(
)" + commands +
         R"(      )
      _describe command commands
      ;;
    rest)
      case $words[1] in
)" + cases +
         R"(      esac
      ;;
  esac
}
if [[ $funcstack[1] == _gossamer-sim ]]; then
  _gossamer_sim "$@"
else
  compdef _gossamer_sim gossamer-sim
fi
)";
}

// ---- fish ----

std::string FishCommand(const Command& command) {
  const std::string& name = command.name;
  const std::string base = "complete -c gossamer-sim -n '__fish_seen_subcommand_from " + name + "'";
  std::string out = "complete -c gossamer-sim -n __fish_use_subcommand -f -a " + name + " -d '" +
                    Quotable(command.about) + "'\n";
  for (const Option* option : OptionsOf(command)) {
    const Words& words = option->words;
    if (option->positional()) {
      if (!words.empty()) out += base + " -f -a '" + Joined(words, " ") + "'\n";
      continue;
    }
    std::string names;
    for (const std::string& spelling : option->spellings) {
      names +=
          spelling.starts_with("--") ? " -l " + spelling.substr(2) : " -s " + spelling.substr(1);
    }
    std::string value = option->takes_value() ? " -r" : "";
    if (!words.empty()) value = " -x -a '" + Joined(words, " ") + "'";
    out += base + names + value + " -d '" + Quotable(option->about) + "'\n";
  }
  return out;
}

std::string Fish(const Command& program) {
  std::string out =
      "# fish completion for gossamer-sim\n"
      "complete -c gossamer-sim -n __fish_use_subcommand -f -l help -l help-all -l version\n";
  for (const Command& command : program.commands) out += FishCommand(command);
  return out;
}

Words Shells() { return {"bash", "zsh", "fish"}; }

ExitCode RunCompletion(const CompletionArguments& arguments) {
  constexpr std::string (*kScripts[])(const Command&) = {Bash, Zsh, Fish};
  const auto script = kScripts[OneOf("completion", arguments.shell, Shells())];
  std::fputs(script(*arguments.program).c_str(), stdout);
  return ExitCode::kPass;
}

void CheckCompletion(const Command& command, CompletionArguments* a) {
  a->program = command.program;
}

}  // namespace

Command CompletionCommand() {
  Command command("completion", "Print a shell's completion script", R"(
  bash: source <(gossamer-sim completion bash)
  zsh:  gossamer-sim completion zsh > a directory of $fpath/_gossamer-sim
  fish: gossamer-sim completion fish > ~/.config/fish/completions/gossamer-sim.fish
)");
  CompletionArguments* const a = command.Calls(RunCompletion, CheckCompletion);
  command.Add("SHELL", Joined(Shells()), &a->shell).Words(Shells()).Required();
  return command;
}

}  // namespace gossamer::tool
