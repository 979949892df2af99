#include "core/commands/state/command_log.h"

#include <algorithm>
#include <utility>

#include "core/commands/util/secrets.h"

namespace gossamer {

void CommandLog::Add(LoggedCommand entry, std::span<const std::string_view> words, size_t most,
                     std::string_view name, LoggedWords limits) {
  const auto [most_words, most_bytes] = limits;
  if (most == 0) return Clear();
  entry.id = ++last_id_;
  const size_t kept = words.size() > most_words ? most_words - 1 : words.size();
  std::vector<std::string_view> words_shown = WithoutSecrets(words, name);
  words_shown.resize(kept);
  for (const std::string_view word : words_shown) {
    std::string& shown = entry.words.emplace_back(word.substr(0, most_bytes));
    if (word.size() > most_bytes) {
      shown += "... (" + std::to_string(word.size() - most_bytes) + " more bytes)";
    }
  }
  if (kept < words.size()) {
    entry.words.push_back("... (" + std::to_string(words.size() - kept) + " more arguments)");
  }
  entries_.push_front(std::move(entry));
  while (entries_.size() > most) entries_.pop_back();
}

}  // namespace gossamer
