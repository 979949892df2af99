#include "tools/gossamer_server/command_line.h"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <iterator>

#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "tools/gossamer_server/os/local_files.h"
#include "tools/os/text_decoding.h"

namespace gossamer::server {
namespace {

// Returns the word without quotes around it. They are still there when no shell has read the
// command line, as in a container's command: `--save ""`.
std::string Unquoted(const std::string& word) {
  std::vector<std::string> words;
  const bool quoted = word.size() >= 2 && (word[0] == '"' || word[0] == '\'');
  return quoted && SplitQuotedWords(word, &words) && words.size() == 1 ? words[0] : word;
}

// Shows how the words were grouped, as a forgotten value makes the next directive one.
std::string DirectiveShown(const std::vector<std::string>& directive) {
  const std::string name = Lower(directive[0]);
  const bool secret = name == "user" || name.ends_with("pass") || name.ends_with("auth");
  std::string shown = directive[0];
  for (size_t i = 1; i < directive.size() && !secret; ++i) shown += " " + QuoteWord(directive[i]);
  return "'" + shown + "'";
}

// Applies the directives of the command line. Each is `--name word...`, up to the next `--`.
absl::Status ApplyArguments(const std::vector<std::string>& words, HostConfig* config) {
  UserDirectives users_of_file = config->users;
  UserDirectives roles_of_file = config->roles;
  for (size_t at = 0; at < words.size();) {
    if (!words[at].starts_with("--")) {
      return absl::InvalidArgumentError("unexpected argument '" + words[at] +
                                        "', expected --directive argument...");
    }
    // Name and value may be one word: "--maxmemory 1gb".
    std::vector<std::string> directive;
    if (!SplitQuotedWords(words[at].substr(2), &directive) || directive.empty()) {
      return absl::InvalidArgumentError("'" + words[at] + "' is not a directive name");
    }
    // A first value may look like a directive. Only `--save` needs none.
    const bool bare = directive.size() == 1 && Lower(directive[0]) != "save";
    if (bare && at + 1 < words.size()) directive.push_back(Unquoted(words[++at]));
    for (++at; at < words.size() && !words[at].starts_with("--"); ++at) {
      directive.push_back(Unquoted(words[at]));
    }
    // CONFIG REWRITE puts the users and roles of the command line into the file, too.
    const std::string name = directive.size() > 1 ? Lower(directive[0]) : "";
    if (name == "user" && users_of_file.erase(directive[1]) != 0) config->users.erase(directive[1]);
    if (name == "role" && roles_of_file.erase(directive[1]) != 0) config->roles.erase(directive[1]);
    if (const absl::Status applied = ApplyDirective(directive, config); !applied.ok()) {
      return absl::InvalidArgumentError("command line, " + DirectiveShown(directive) + ": " +
                                        std::string(applied.message()));
    }
  }
  return absl::OkStatus();
}

// `-` is standard input.
absl::Status ReadConfigFile(const std::string& path, HostConfig* config) {
  if (path == "-") {
    const auto text = DecodeText({std::istreambuf_iterator<char>(std::cin), {}});
    if (!text.ok()) {
      return absl::InvalidArgumentError("cannot read standard input: " +
                                        std::string(text.status().message()));
    }
    return ApplyConfigText(*text, "standard input", LocalFiles(), config);
  }
  std::error_code ignored;
  config->file = std::filesystem::absolute(path, ignored).string();
  return ApplyConfigFile(path, LocalFiles(), config);
}

// Removes `--defaults NAME`, which has to be known before any directive is read.
absl::Status TakeDefaults(std::vector<std::string>* words, Origin* origin) {
  const auto option = std::ranges::find(*words, "--defaults");
  if (option == words->end()) return absl::OkStatus();
  const std::string name = option + 1 == words->end() ? "" : Lower(option[1]);
  if (name != "valkey" && name != "gossamer") {
    return absl::InvalidArgumentError("--defaults " + Quoted(name) +
                                      ": expected valkey or gossamer");
  }
  origin->valkey_defaults = name == "valkey";
  words->erase(option, option + 2);
  return absl::OkStatus();
}

}  // namespace

bool HasValkeyName(std::string_view program) {
  const std::string name = std::filesystem::path(program).filename();
  return name == "valkey-server" || name == "redis-server";
}

absl::StatusOr<HostConfig> ReadConfig(std::string_view program, std::vector<std::string> words) {
  if (std::ranges::count(words, "--sentinel") != 0) {
    return absl::InvalidArgumentError("there is no Sentinel mode; run valkey-sentinel instead");
  }
  std::error_code unknown;
  Origin origin{HasValkeyName(program), std::filesystem::current_path(unknown)};
  absl::Status read = TakeDefaults(&words, &origin);
  HostConfig config{ServerConfig(origin)};
  if (read.ok() && !words.empty() && !words[0].starts_with("--")) {
    read = ReadConfigFile(words[0], &config);
    words.erase(words.begin());
    // Words behind the file are read as one more line of it.
    if (!words.empty() && !words[0].starts_with("--")) words[0].insert(0, "--");
  }
  if (read.ok()) read = ApplyArguments(words, &config);
  if (read.ok()) read = FinishConfig(&config);
  if (read.ok()) read = CheckForStart(config, LocalFiles());
  if (read.ok()) read = LoadTls(&config);
  if (!read.ok()) return read;
  config.source = ResolveSource(config.source_address).get();
  return config;
}

}  // namespace gossamer::server
