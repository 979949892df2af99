#include "tools/guest/cluster/group/sentinel_files.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/integer_text.h"
#include "core/base/quoted_words.h"
#include "core/base/strings.h"
#include "core/base/words.h"
#include "sim/scenario/types/groups.h"
#include "tools/guest/cluster/start_files.h"

namespace gossamer::guest {

std::string SentinelConfig(const sim::GroupSpec& spec, const std::string& primary_ip,
                           bool logs_in) {
  const std::string& name = spec.primary_name;
  std::string text = absl::StrCat(
      "bind 0.0.0.0\nprotected-mode no\ncrash-memcheck-enabled no\nport ", sim::kSentinelPort,
      "\nuser ", kSimulatorUser, " on nopass ~* &* +@all\nsentinel monitor ", name, " ", primary_ip,
      " 6379 ", spec.quorum, "\n");
  for (const auto& [key, value] : spec.config)
    absl::StrAppend(&text, "sentinel ", key, " ", name, " ", value, "\n");
  if (logs_in)
    absl::StrAppend(&text, "sentinel auth-user ", name, " ", kSimulatorUser,
                    "\nsentinel auth-pass ", name, " any\n");
  return text;
}

void ReadSentinelConfig(std::string_view text, SentinelState* state) {
  state->config_epoch = 0;
  state->monitors = false;
  state->down_after = Seconds(30);  // the default, which the file leaves out
  state->known_sentinels.clear();
  state->known_replicas.clear();
  for (const std::string_view line : SplitWords(text, "\n")) {
    std::vector<std::string> words;
    if (!SplitQuotedWords(line, &words) || words.size() < 4 || words[0] != "sentinel") continue;
    if (words[1] == "monitor") {
      state->monitors = true;
      state->primary_ip = words[3];
      state->quorum = ParseInteger(words.back()).value_or(0);
    }
    if (words[1] == "down-after-milliseconds")
      state->down_after =
          Millis(std::clamp<int64_t>(ParseInteger(words[3]).value_or(0), 0, INT32_MAX));
    if (words[1] == "config-epoch") state->config_epoch = ParseInteger(words[3]).value_or(0);
    if (words[1] == "known-sentinel") state->known_sentinels.insert(words[3]);
    if (words[1] == "known-replica" || words[1] == "known-slave")
      state->known_replicas.insert(words[3]);
  }
}

std::optional<SentinelEvent> SentinelEventIn(std::string_view text) {
  using enum SentinelEvent::Kind;
  constexpr std::pair<std::string_view, SentinelEvent::Kind> kPrefixes[] = {
      {"+sdown master ", kSuspects},
      {"-sdown master ", kTrusts},
      {"+odown master ", kAgrees},
      {"-odown master ", kDisagrees},
      {"+new-epoch ", kNewEpoch},
      {"+try-failover ", kTries},
      {"+elected-leader ", kElected},
      {"-failover-abort-no-good-slave ", kNoReplica},
      {"-failover-abort-", kGivesUp},
      {"+promoted-slave ", kPromotes},
      {"+switch-master ", kSwitched},
      {"+tilt ", kTilts},
      {"-tilt ", kUntilts}};
  for (const auto& [prefix, kind] : kPrefixes) {
    if (!text.starts_with(prefix)) continue;
    SentinelEvent event = {kind, ParseInteger(text.substr(prefix.size())).value_or(0)};
    // "+promoted-slave slave NAME IP PORT ..." and "+switch-master NAME OLD PORT IP PORT"
    const std::vector<std::string_view> words = SplitWords(text);
    if (words.size() > 4 && (kind == kPromotes || kind == kSwitched))
      event.ip = words[kind == kPromotes ? 3 : 4];
    return event;
  }
  return std::nullopt;
}

}  // namespace gossamer::guest
