// `man` prints gossamer-sim(1) in the man macros of roff, from what the commands declare.
#include <cstdio>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/gossamer_sim/cli/help.h"
#include "tools/gossamer_sim/commands/commands.h"
#include "tools/gossamer_sim/run/build_info.h"

namespace gossamer::tool {
namespace {

struct ManArguments : CommonArguments {
  const Command* program = nullptr;
};

// Escapes the text for roff, which would change hyphens, take backslashes for its own, and take
// lines that begin with . or ' for requests.
std::string Roff(std::string_view text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool begins = i == 0 || text[i - 1] == '\n';
    if (begins && (c == '.' || c == '\'')) out += "\\&";
    if (c == '\\') {
      out += "\\e";
    } else if (c == '-') {
      out += "\\-";
    } else {
      out += c;
    }
  }
  return out;
}

std::string Bold(std::string_view text) { return "\\fB" + Roff(text) + "\\fR"; }

// Returns "-q, --quiet", "--seed SEED" or "FILE", with roff's codes for bold and italic.
std::string OptionNames(const Option& option) {
  if (option.positional()) return "\\fI" + Roff(option.name) + "\\fR";
  const std::string out = JoinedOf(option.spellings, Bold);
  const std::string value = ValueName(option);
  return value.empty() ? out : out + " \\fI" + Roff(value) + "\\fR";
}

std::string ManEntry(const Option& option) {
  const std::string out = ".TP\n" + OptionNames(option) + "\n" + Roff(option.about) + "\n";
  const bool said = option.words.empty() || option.about.contains(option.words.front());
  return said ? out : out + "One of " + JoinedOf(option.words, Bold) + ".\n";
}

std::string ManOptions(const Command& command) {
  std::string out = ManEntry(HelpOptions().front());
  for (const Option& option : command.options) out += ManEntry(option);
  return out + ManEntry(HelpOptions().back());
}

// Returns the lines of `text` as they are, not filled to paragraphs. REQUIRES: `text` ends with a
// newline.
std::string Literal(std::string_view text) { return ".nf\n" + Roff(text) + ".fi\n"; }

std::string ManCommands(const Command& program) {
  std::string out = ".SH COMMANDS\n";
  for (const Command& command : program.commands) {
    out += ".SS " + Roff(command.name) + "\n" + Roff(command.about) + ".\n" + ManOptions(command) +
           ".PP\n" + Literal(command.examples);
  }
  return out;
}

std::string ExitStatus() {
  std::string out = ".SH EXIT STATUS\n";
  for (const ExitCodeInfo& code : ExitCodes()) {
    out += ".TP\n" + Bold(code.code) + "\n" + Roff(code.about) + "\n";
  }
  return out;
}

std::string ManPage(const Command& program) {
  std::string out = ".TH GOSSAMER\\-SIM 1 \"\" \"gossamer\\-sim " + Roff(Version()) +
                    "\" \"User Commands\"\n"
                    ".SH NAME\ngossamer\\-sim \\- simulate Valkey clusters\n"
                    ".SH SYNOPSIS\n.B gossamer\\-sim\n.I COMMAND\n[\\fIOPTION\\fR]... "
                    "[\\fIFILE\\fR]...\n"
                    ".SH DESCRIPTION\n" +
                    Roff(program.about) +
                    ".\nA scenario, in YAML or JSON, describes a cluster, what happens to it and "
                    "what must hold.\nThe same scenario and seed give the same run, to the last "
                    "bit.\n.PP\nResults go to standard output, progress and messages to standard "
                    "error.\n";
  out += ".SH OPTIONS\n" + ManOptions(program);
  return out + ManCommands(program) + ExitStatus() + ".SH EXAMPLES\n" + Literal(program.examples) +
         ".SH SEE ALSO\n.BR gossamer\\-server (1)\n.PP\nThe manual is in "
         "share/doc/gossamer/site/index.html, or in site/index.html of the archive.\n";
}

ExitCode RunMan(const ManArguments& arguments) {
  std::fputs(ManPage(*arguments.program).c_str(), stdout);
  return ExitCode::kPass;
}

void CheckMan(const Command& command, ManArguments* a) { a->program = command.program; }

}  // namespace

Command ManCommand() {
  Command command("man", "Print the manual page: gossamer-sim man | man -l -", R"(
  gossamer-sim man | man -l -
)");
  command.Calls(RunMan, CheckMan);

  return command;
}

}  // namespace gossamer::tool
