#include "core/commands/state/key_events.h"

#include <algorithm>
#include <utility>

#include "core/commands/state/data_state.h"

namespace gossamer {
namespace {

using EventKind = KeyEventKind;

constexpr uint32_t BitOf(KeyEventKind kind) { return static_cast<uint32_t>(kind); }

// In the order in which Valkey shows them.
constexpr std::pair<char, KeyEventKind> kLetters[] = {
    {'g', EventKind::kGeneric}, {'$', EventKind::kString},   {'l', EventKind::kList},
    {'s', EventKind::kSet},     {'h', EventKind::kHash},     {'z', EventKind::kSortedSet},
    {'x', EventKind::kExpired}, {'e', EventKind::kEvicted},  {'t', EventKind::kStream},
    {'d', EventKind::kModule},  {'p', EventKind::kPathHash}, {'n', EventKind::kNew},
    {'K', EventKind::kByKey},   {'E', EventKind::kByEvent},  {'m', EventKind::kMiss}};
constexpr uint32_t kAll =
    BitOf(EventKind::kGeneric) | BitOf(EventKind::kString) | BitOf(EventKind::kList) |
    BitOf(EventKind::kSet) | BitOf(EventKind::kHash) | BitOf(EventKind::kSortedSet) |
    BitOf(EventKind::kExpired) | BitOf(EventKind::kEvicted) | BitOf(EventKind::kStream) |
    BitOf(EventKind::kModule) | BitOf(EventKind::kPathHash);

}  // namespace

std::optional<uint32_t> ParseKeyEventKinds(std::string_view letters) {
  uint32_t kinds = 0;
  for (const char letter : letters) {
    const auto* const known =
        std::ranges::find(kLetters, letter, &std::pair<char, KeyEventKind>::first);
    if (letter != 'A' && known == std::end(kLetters)) return std::nullopt;
    kinds |= letter == 'A' ? kAll : BitOf(known->second);
  }
  return kinds;
}

std::string KeyEventKindsText(uint32_t kinds) {
  const bool all = (kinds & kAll) == kAll;
  std::string text = all ? "A" : "";
  for (const auto& [letter, kind] : kLetters) {
    const uint32_t bit = BitOf(kind);
    if ((kinds & bit) != 0 && !(all && (kAll & bit) != 0)) text += letter;
  }
  return text;
}

void NoteKeyEvent(DataState* data, KeyEventKind kind, std::string_view event, DatabaseId database,
                  std::string_view key) {
  if ((data->options.key_events & BitOf(kind)) == 0) return;
  data->key_events.push_back({kind, std::string(event), database, std::string(key)});
}

void PublishKeyEvents(DataState* data, CommandHost* host) {
  if (data->key_events.empty()) return;
  const uint32_t kinds = data->options.key_events;
  for (const KeyEvent& event : std::exchange(data->key_events, {})) {
    const std::string number = std::to_string(event.database.value);
    const auto publish = [&](std::string_view what, std::string_view of, std::string_view message) {
      const std::string channel =
          "__key" + std::string(what) + "@" + number + "__:" + std::string(of);
      data->subscriptions.Publish(host, false, channel, message);
    };
    if ((kinds & BitOf(EventKind::kByKey)) != 0) publish("space", event.key, event.event);
    if ((kinds & BitOf(EventKind::kByEvent)) != 0) publish("event", event.event, event.key);
  }
}

}  // namespace gossamer
