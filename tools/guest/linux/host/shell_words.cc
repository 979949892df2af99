#include "tools/guest/linux/host/shell_words.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/words.h"

namespace gossamer::guest {
namespace {

using std::literals::string_view_literals::operator""sv;

// Returns the longest name with which the text begins.
std::string_view LeadingName(std::string_view text) {
  const auto is_part = [](unsigned char c) { return absl::ascii_isalnum(c) || c == '_'; };
  if (text.empty() || "0123456789"sv.contains(text[0])) return {};
  return {text.begin(), std::ranges::find_if_not(text, is_part)};
}

// SOURCE: https://pubs.opengroup.org/onlinepubs/9799919799/utilities/V3_chap02.html
class Parser {
 public:
  Parser(std::string_view text, const Variables& variables) : rest_(text), variables_(variables) {}

  absl::StatusOr<ShellCommand> Run() {
    if (rest_.contains('\0')) Fail("has a zero byte");
    while (!rest_.empty() && "\n"sv.contains(rest_.back())) rest_.remove_suffix(1);
    while (error_.empty() && !rest_.empty()) {
      if (!Skip(" ") && !Skip("\t") && !Skip("\\\n")) ReadWord();
    }
    if (command_.words.empty()) Fail("names no program");
    if (!error_.empty()) return absl::InvalidArgumentError("the command " + error_);
    return std::move(command_);
  }

 private:
  void Fail(const std::string& error) {
    if (error_.empty()) error_ = error;
  }
  void NeedsShell(std::string_view syntax) {
    Fail(absl::StrCat("uses ", Quoted(syntax),
                      ", which needs a shell; expected one program with its arguments"));
  }
  bool Skip(std::string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }
  char Take() {
    const char c = rest_.front();
    rest_.remove_prefix(1);
    return c;
  }

  void AddQuoted(std::string_view text) {
    has_word_ = true;
    for (const char c : text) {
      word_.text += c;
      if ("*?[]\\"sv.contains(c)) word_.pattern += '\\';
      word_.pattern += c;
    }
  }
  void AddUnquoted(char c) {
    if (!"*?[]"sv.contains(c)) return AddQuoted({&c, 1});
    has_word_ = has_wildcard_ = true;
    word_.text += c;
    word_.pattern += c;
  }
  void EndWord() {
    if (!std::exchange(has_wildcard_, false)) word_.pattern.clear();
    if (std::exchange(has_word_, false)) command_.words.push_back(std::exchange(word_, {}));
  }

  void ReadWord() {
    if (rest_.starts_with('#')) return NeedsShell("#");
    const std::string name(LeadingName(rest_));
    const bool assigns = command_.words.empty() && !name.empty() && Skip(name + "=");
    ReadTilde(assigns);
    while (error_.empty() && !rest_.empty() && !" \t"sv.contains(rest_.front())) ReadPart(assigns);
    if (!assigns) return EndWord();
    command_.assignments[name] = std::exchange(word_, {}).text;
    has_word_ = has_wildcard_ = false;
  }

  void ReadPart(bool assigns) {
    if (Skip("\\\n")) return;
    const std::string_view before = rest_;
    const char c = Take();
    if ("|&;<>()`\n"sv.contains(c))
      return NeedsShell(before.substr(0, before.find_first_not_of(c)));
    if (c == '\'') return ReadSingleQuoted();
    if (c == '"') return ReadDoubleQuoted();
    if (c == '\\' && !rest_.empty()) return AddQuoted(std::string(1, Take()));
    if (c == '$' && (rest_.starts_with('\'') || rest_.starts_with('"')))
      return NeedsShell(before.substr(0, 2));
    if (c != '$') {
      AddUnquoted(c);
      if (assigns && c == ':') ReadTilde(assigns);
      return;
    }
    for (const char part : ReadExpansion(assigns))
      !assigns && " \t\n"sv.contains(part) ? EndWord() : AddUnquoted(part);
  }

  void ReadTilde(bool assigns) {
    if (!Skip("~")) return;
    if (!rest_.empty() && !(assigns ? "/ \t:"sv : "/ \t"sv).contains(rest_.front()))
      return NeedsShell("~USER");
    AddQuoted(ValueOf("HOME", assigns));
  }

  void ReadSingleQuoted() {
    const size_t end = rest_.find('\'');
    if (end == std::string_view::npos) return Fail("lacks a closing '");
    AddQuoted(rest_.substr(0, end));
    rest_.remove_prefix(end + 1);
  }

  void ReadDoubleQuoted() {
    AddQuoted("");
    while (!Skip("\"")) {
      if (rest_.empty()) return Fail("lacks a closing \"");
      if (Skip("\\\n")) continue;
      const char c = Take();
      if (c == '`') return NeedsShell("`");
      const bool escapes = c == '\\' && !rest_.empty() && "$`\"\\"sv.contains(rest_.front());
      AddQuoted(c == '$' ? ReadExpansion(command_.words.empty())
                         : std::string(1, escapes ? Take() : c));
    }
  }

  // Reads what follows a dollar sign.
  std::string ReadExpansion(bool assigns) {
    const bool has_braces = Skip("{");
    const std::string name(LeadingName(rest_));
    rest_.remove_prefix(name.size());
    if (!name.empty() && (!has_braces || Skip("}"))) return ValueOf(name, assigns);
    if (has_braces) {
      NeedsShell("${" + name + std::string(rest_.substr(0, 1)));
    } else if (!rest_.empty() && "(@*#?-$!0123456789"sv.contains(rest_.front())) {
      NeedsShell(std::string("$") + rest_.front());
    }
    return "$";
  }

  // Only later assignments see an assignment, not the arguments.
  std::string ValueOf(const std::string& name, bool assigns) {
    if (assigns && command_.assignments.contains(name)) return command_.assignments.at(name);
    if (variables_.contains(name)) return variables_.at(name);
    Fail(absl::StrCat("uses $", name, ", which is not one of the application's variables"));
    return "";
  }

  std::string_view rest_;
  const Variables& variables_;
  ShellCommand command_;
  ShellWord word_;
  bool has_word_ = false;
  bool has_wildcard_ = false;
  std::string error_;
};

}  // namespace

absl::StatusOr<ShellCommand> ParseShellCommand(std::string_view text, const Variables& variables) {
  return Parser(text, variables).Run();
}

bool IsVariableName(std::string_view text) { return !text.empty() && LeadingName(text) == text; }

}  // namespace gossamer::guest
