#include "core/commands/dispatch/client_filter.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <optional>
#include <utility>

#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"

namespace gossamer {
namespace {

constexpr std::string_view kNot = "not-";
constexpr std::string_view kKnownFlags = "OSMPxbtRBdcuAUreTIiEHN";

// The class of the client.
std::string TypeOfClient(const Session& s) {
  if (s.replays()) return "master";
  if (s.replica) return "replica";
  return s.subscription_count() != 0 ? "pubsub" : "normal";
}

std::string UserOfClient(const Session& s) {
  if (s.replays()) return "(superuser)";
  return s.user == nullptr ? std::string(kDefaultUser) : s.user->name;
}

constexpr struct {
  std::string_view name;
  std::string (*value)(const Session& session);
} kTexts[] = {
    {"addr", [](const Session& s) { return s.address; }},
    {"laddr", [](const Session& s) { return s.local_address; }},
    {"ip", [](const Session& s) { return s.ip(); }},
    {"name", [](const Session& s) { return s.name; }},
    {"lib-name", [](const Session& s) { return s.lib_name; }},
    {"lib-ver", [](const Session& s) { return s.lib_version; }},
    {"db", [](const Session& s) { return std::to_string(s.database.value); }},
    {"type", TypeOfClient},
    {"user", UserOfClient},
    {"flags", FlagsOfClient},
    {"capa", [](const Session& s) { return std::string(s.follows_redirects ? "r" : ""); }},
};

// Flags and capabilities are letters, all of which have to be there.
bool Matches(std::string_view name, const std::string& its, const std::string& wanted) {
  if (name != "flags" && name != "capa") return its == wanted;
  return std::all_of(wanted.begin(), wanted.end(),
                     [&its](char letter) { return its.find(letter) != std::string::npos; });
}

bool HasOnly(std::string_view known, std::string_view letters) {
  return letters.find_first_not_of(known) == std::string_view::npos;
}

std::string NumberError(std::string_view name) {
  return "ERR " + std::string(name) + " is not an integer or out of range";
}

std::string FlagLetters(const Session& s, bool watched_key_changed) {
  std::string flags;
  if (s.replica) flags += 'S';
  if (s.monitor) flags += 'O';
  if (s.replays()) flags += 'M';
  if (s.subscription_count() != 0) flags += 'P';
  if (s.transaction.open() || s.transaction.running()) flags += 'x';
  if (s.wait != Session::Wait::kNothing) flags += 'b';
  if (s.tracking.on) flags += 't';
  if (s.tracking.broken) flags += 'R';
  if (s.tracking.broadcast) flags += 'B';
  if (watched_key_changed) flags += 'd';
  if (s.closing) flags += 'c';
  if (s.readonly) flags += 'r';
  if (s.no_evict) flags += 'e';
  if (s.no_touch) flags += 'T';
  if (s.import_source) flags += 'I';
  if (s.imports_slots) flags += 'i';
  if (s.exports_slots) flags += 'E';
  if (s.priority || s.replica || s.from_primary || s.exports_slots) flags += 'H';
  return flags.empty() ? "N" : flags;
}

std::string LineOfClient(const Session& s, Instant now, bool watched_key_changed) {
  const auto number = [](uint64_t value) { return std::to_string(value); };
  const auto seconds = [now](Instant since) {
    return std::to_string((now - since).us / Seconds(1).us);
  };
  const std::string queued = s.transaction.open()      ? number(s.transaction.queued().size())
                             : s.transaction.running() ? number(*s.transaction.running())
                                                       : std::string("-1");
  const std::string redirect = s.tracking.on ? number(s.tracking.redirect) : std::string("-1");
  return "id=" + number(s.id) + " addr=" + s.address + " laddr=" + s.local_address +
         " fd=-1 name=" + s.name + " age=" + seconds(s.since) + " idle=" + seconds(s.last_command) +
         " flags=" + FlagLetters(s, watched_key_changed) +
         " capa=" + (s.follows_redirects ? "r" : "") + " db=" + number(s.database.value) +
         " sub=" + number(s.subscriptions[0].size()) +
         " psub=" + number(s.subscriptions[1].size()) +
         " ssub=" + number(s.subscriptions[2].size()) + " multi=" + queued +
         " watch=" + number(watched_key_changed ? 0 : s.watched.size()) +
         " qbuf=" + number(s.input_bytes - s.parsed_bytes) +
         " qbuf-free=" + number(s.awaited_bytes) + " argv-mem=" + number(s.parsed_bytes) +
         " multi-mem=" + number(s.transaction.memory_bytes()) +
         " rbs=0 rbp=0 obl=0 oll=" + (s.output_bytes > 0 ? "1" : "0") +
         " omem=" + number(s.output_bytes) + " tot-mem=" + number(s.memory_bytes()) +
         " events=" + (s.output_bytes > 0 ? "rw" : "r") +
         " cmd=" + (s.command.empty() ? "NULL" : std::string(s.command)) +
         " user=" + UserOfClient(s) + " redir=" + redirect + " resp=" + std::to_string(s.protocol) +
         " lib-name=" + s.lib_name + " lib-ver=" + s.lib_version +
         " tot-net-in=" + number(s.net_in) + " tot-net-out=" + number(s.net_out) +
         " tot-cmds=" + number(s.commands);
}

}  // namespace

std::string FlagsOfClient(const Session& s) { return FlagLetters(s, false); }

std::string ClientLine(const Session& s, Instant now) { return LineOfClient(s, now, false); }

std::string ClientLine(const Session& s, const DataState& data) {
  return LineOfClient(s, data.now.mono, data.watched.HasChanged(s));
}

bool ClientFilter::Takes(const Session& session, const Session& me, Instant now) const {
  if (skip_me_ && session.id == me.id) return false;
  if (!ids_.empty() && !ids_.contains(session.id)) return false;
  if (not_ids_.contains(session.id)) return false;
  // For a slow script the time is frozen, so that others may have come later than now.
  if (least_age_s_ != 0 && now - session.since < Seconds(least_age_s_)) return false;
  if (least_idle_s_ != 0 && now - session.last_command < Seconds(least_idle_s_)) return false;
  return std::all_of(std::begin(kTexts), std::end(kTexts), [&](const auto& text) {
    const auto wanted = texts_.find(std::string(text.name));
    const auto unwanted = texts_.find(std::string(kNot) + std::string(text.name));
    if (wanted == texts_.end() && unwanted == texts_.end()) return true;
    const std::string its = text.value(session);
    return (wanted == texts_.end() || Matches(text.name, its, wanted->second)) &&
           (unwanted == texts_.end() || !Matches(text.name, its, unwanted->second));
  });
}

bool ClientFilter::TakesPrimary(const std::string& address) const {
  const auto type = texts_.find("type");
  const auto from = texts_.find("addr");
  return (type != texts_.end() && type->second == "master") ||
         (from != texts_.end() && from->second == address);
}

std::string ClientFilter::ReadIds(std::span<const std::string_view> words, size_t* at,
                                  std::set<uint64_t>* ids) {
  for (; *at < words.size(); ++*at) {
    const std::optional<int64_t> id = ParseInteger(words[*at]);
    if (!id) break;
    if (*id < 1) return "ERR client-id should be greater than 0";
    ids->insert(static_cast<uint64_t>(*id));
  }
  return "";
}

std::string ClientFilter::ReadValue(const std::string& name, std::string_view value,
                                    const DataState& data) {
  const std::string_view plain =
      std::string_view(name).substr(name.starts_with(kNot) ? kNot.size() : 0);
  const bool known = std::any_of(std::begin(kTexts), std::end(kTexts),
                                 [plain](const auto& text) { return text.name == plain; });
  if (!known) return std::string(kSyntaxError);
  std::string text(value);
  if (plain == "type") {
    constexpr std::array<std::string_view, 4> kTypes = {"normal", "master", "replica", "pubsub"};
    text = Lower(value);
    if (text == "primary") text = "master";
    if (text == "slave") text = "replica";
    if (std::find(kTypes.begin(), kTypes.end(), text) == kTypes.end()) {
      return "ERR Unknown client type '" + std::string(value) + "'";
    }
  } else if (plain == "user" && data.users.Find(text) == nullptr) {
    return "ERR No such user '" + text + "'";
  } else if ((plain == "flags" && !HasOnly(kKnownFlags, text)) ||
             (plain == "capa" && !HasOnly("r", text))) {
    const std::string where = plain == name      ? "provided"
                              : plain == "flags" ? "NOT-FLAGS"
                                                 : "NOT-CAPA";
    return "ERR Unknown " + std::string(plain) + " found in the " + where + " filter: " + text;
  } else if (plain == "db") {
    const std::string shown = plain == name ? "DB" : "NOT-DB";
    const std::optional<int64_t> number = ParseInteger(value);
    if (!number || !std::in_range<int32_t>(*number)) return NumberError(shown);
    const uint32_t databases = data.keys.databases();
    if (*number < 0 || *number >= databases) {
      return "ERR " + shown + " number should be between 0 and " + std::to_string(databases - 1);
    }
  }
  texts_[name] = text;
  return "";
}

std::string ClientFilter::Read(std::span<const std::string_view> words, const DataState& data) {
  std::string error;
  for (size_t at = 0; at < words.size() && error.empty();) {
    const std::string name = Lower(words[at++]);
    if (name == "id" || name == "not-id") {
      error = ReadIds(words, &at, name == "id" ? &ids_ : &not_ids_);
      continue;
    }
    if (at == words.size()) return std::string(kSyntaxError);
    const std::string_view value = words[at++];
    if (name == "maxage" || name == "idle") {
      // No client is older than a value that overflows.
      constexpr int64_t kMaxSeconds = int64_t{1} << 40;
      const std::optional<int64_t> seconds = ParseInteger(value);
      if (!seconds) return NumberError(name);
      if (*seconds <= 0) return "ERR " + name + " should be greater than 0";
      (name == "idle" ? least_idle_s_ : least_age_s_) = std::min(*seconds, kMaxSeconds);
    } else if (name == "skipme") {
      if (!IsWord(value, "yes") && !IsWord(value, "no")) return std::string(kSyntaxError);
      skip_me_ = IsWord(value, "yes");
    } else {
      error = ReadValue(name, value, data);
    }
  }
  return error;
}

}  // namespace gossamer
