#include "core/commands/util/secrets.h"

#include <algorithm>
#include <cstddef>

#include "core/base/strings.h"

namespace gossamer {

bool IsSecretDirective(std::string_view name) {
  constexpr std::string_view kSecret[] = {"requirepass",
                                          "primaryauth",
                                          "masterauth",
                                          "primaryuser",
                                          "masteruser",
                                          "tls-key-file-pass",
                                          "tls-alt-key-file-pass",
                                          "tls-client-key-file-pass"};
  return std::any_of(std::begin(kSecret), std::end(kSecret),
                     [name](std::string_view secret) { return IsWord(name, secret); });
}

std::vector<std::string_view> WithoutSecrets(std::span<const std::string_view> words,
                                             std::string_view name) {
  if (name.empty()) name = words[0];
  std::vector<std::string_view> shown(words.begin(), words.end());
  const auto cover = [&shown](size_t at, size_t count) {
    for (size_t i = at; i < std::min(at + count, shown.size()); ++i) shown[i] = "(redacted)";
  };
  if (IsWord(name, "auth")) cover(1, words.size());
  if (IsWord(name, "acl") && words.size() > 1) {
    for (const char* about_user : {"setuser", "getuser", "deluser"}) {
      if (IsWord(words[1], about_user)) cover(2, words.size());
    }
  }
  // Values are skipped, as one may look like an option.
  for (size_t at = 1; IsWord(name, "hello") && at < words.size(); ++at) {
    if (IsWord(words[at], "auth")) cover(at + 1, 2);
    at += IsWord(words[at], "auth") ? 2 : IsWord(words[at], "setname") ? 1 : 0;
  }
  // MIGRATE host port key database timeout [options], the last of which are keys.
  for (size_t at = 6; IsWord(name, "migrate") && at < words.size(); ++at) {
    if (IsWord(words[at], "keys")) break;
    const size_t values = IsWord(words[at], "auth2") ? 2 : IsWord(words[at], "auth") ? 1 : 0;
    cover(at + 1, values);
    at += values;
  }
  const bool migrates =
      IsWord(name, "cluster") && words.size() > 1 && IsWord(words[1], "migrateslots");
  for (size_t at = 2; migrates && at < words.size(); ++at) {
    if (IsWord(words[at], "auth")) cover(at + 1, 2);
  }
  if (IsWord(name, "config") && words.size() > 1 && IsWord(words[1], "set")) {
    for (size_t at = 2; at < words.size(); at += 2) {
      if (IsSecretDirective(words[at])) cover(at + 1, 1);
    }
  }
  return shown;
}

}  // namespace gossamer
