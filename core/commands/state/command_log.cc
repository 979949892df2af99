#include "core/commands/state/command_log.h"

#include <algorithm>
#include <utility>

#include "core/commands/util/secrets.h"

namespace gossamer {
namespace {

constexpr size_t kMaxWords = 32;
constexpr size_t kMaxBytes = 128;  // of a word

}  // namespace

void CommandLog::Add(LoggedCommand entry, std::span<const std::string_view> words, size_t most,
                     std::string_view name) {
  if (most == 0) return Clear();
  entry.id = ++last_id_;
  const size_t kept = words.size() > kMaxWords ? kMaxWords - 1 : words.size();
  std::vector<std::string_view> words_shown = WithoutSecrets(words, name);
  words_shown.resize(kept);
  for (const std::string_view word : words_shown) {
    std::string& shown = entry.words.emplace_back(word.substr(0, kMaxBytes));
    if (word.size() > kMaxBytes) {
      shown += "... (" + std::to_string(word.size() - kMaxBytes) + " more bytes)";
    }
  }
  if (kept < words.size()) {
    entry.words.push_back("... (" + std::to_string(words.size() - kept) + " more arguments)");
  }
  entries_.push_front(std::move(entry));
  while (entries_.size() > most) entries_.pop_back();
}

}  // namespace gossamer
