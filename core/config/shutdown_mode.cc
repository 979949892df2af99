#include "core/config/shutdown_mode.h"

#include <algorithm>
#include <iterator>

#include "core/base/strings.h"

namespace gossamer::server {
namespace {

struct ShutdownWord {
  std::string_view word;
  bool ShutdownMode::* field;
};
constexpr ShutdownWord kShutdownWords[] = {
    {"save", &ShutdownMode::save}, {"nosave", &ShutdownMode::no_save},
    {"now", &ShutdownMode::now},   {"force", &ShutdownMode::force},
    {"safe", &ShutdownMode::safe}, {"failover", &ShutdownMode::failover}};

}  // namespace

std::optional<ShutdownMode> ReadShutdownMode(std::span<const std::string_view> words) {
  ShutdownMode mode;
  for (const std::string_view word : words) {
    const auto* known =
        std::find_if(std::begin(kShutdownWords), std::end(kShutdownWords),
                     [word](const ShutdownWord& one) { return IsWord(word, one.word); });
    if (known == std::end(kShutdownWords)) return std::nullopt;
    mode.*known->field = true;
  }
  if (mode.save && mode.no_save) return std::nullopt;
  return mode;
}

std::string ShutdownModeText(const ShutdownMode& mode) {
  std::string text;
  for (const auto& [word, field] : kShutdownWords) {
    if (mode.*field) text += (text.empty() ? "" : " ") + std::string(word);
  }
  return text.empty() ? "default" : text;
}

}  // namespace gossamer::server
