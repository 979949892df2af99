// CLIENT TRACKING and what belongs to it: clients that keep copies of values are told when these
// change. SOURCE: Valkey 9.1, networking.c clientTrackingCommand() and tracking.c.
#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/table/families.h"
#include "core/commands/util/numbers.h"

namespace gossamer {
namespace {

// Returns a session that is there and no replica's stream, or null.
Session* FindSession(Call& call, int64_t id) {
  for (Session* session : call.host.sessions()) {
    if (static_cast<int64_t>(session->id) == id) return session;
  }
  return nullptr;
}

// Reads the options from the fourth word on. Returns an error, or nothing.
std::string ReadMode(Call& call, TrackingMode* mode, Session** target) {
  for (size_t at = 3; at < call.words.size(); ++at) {
    const std::string_view word = call.words[at];
    const bool has_value = at + 1 < call.words.size();
    if (IsWord(word, "redirect") && has_value) {
      if (*target != nullptr) return "ERR A client can only redirect to a single other client";
      const std::optional<int64_t> id = ParseInteger(call.words[++at]);
      if (!id) return std::string(kNotInteger);
      *target = FindSession(call, *id);
      if (*target == nullptr) return "ERR The client ID you want redirect to does not exist";
      mode->redirect = (*target)->id;
    } else if (IsWord(word, "prefix") && has_value) {
      mode->prefixes.emplace_back(call.words[++at]);
    } else if (IsWord(word, "bcast")) {
      mode->broadcast = true;
    } else if (IsWord(word, "optin")) {
      mode->opt_in = true;
    } else if (IsWord(word, "optout")) {
      mode->opt_out = true;
    } else if (IsWord(word, "noloop")) {
      mode->no_loop = true;
    } else {
      return std::string(kSyntaxError);
    }
  }
  return "";
}

// Returns the first of the sorted prefixes that overlaps with `prefix`, or null. `next` is the
// first one that is not less than `prefix`. Only the empty prefix can overlap with others among
// them.
template <class Sorted>
const std::string* FindOverlap(const Sorted& sorted, typename Sorted::const_iterator next,
                               const std::string& prefix) {
  if (next != sorted.begin()) {
    if (sorted.begin()->empty()) return &*sorted.begin();
    if (prefix.starts_with(*std::prev(next))) return &*std::prev(next);
  }
  return next != sorted.end() && next->starts_with(prefix) ? &*next : nullptr;
}

// Says which of a client's prefixes overlap, as it would be told of some keys twice.
std::string Overlap(const std::vector<std::string>& old, const std::vector<std::string>& wanted) {
  const auto text = [](const std::string& a, const char* which, const std::string& b) {
    return "ERR Prefix '" + a + "' overlaps with " + which + " prefix '" + b +
           "'. Prefixes for a single client must not overlap.";
  };
  std::set<std::string> earlier;
  for (const std::string& prefix : wanted) {
    if (const auto* known = FindOverlap(old, std::ranges::lower_bound(old, prefix), prefix)) {
      return text(prefix, "an existing", *known);
    }
    if (const auto* other = FindOverlap(earlier, earlier.lower_bound(prefix), prefix)) {
      return text(*other, "another provided", prefix);
    }
    earlier.insert(prefix);
  }
  return "";
}

std::string Contradiction(const TrackingMode& now, const TrackingMode& wanted) {
  if (!wanted.prefixes.empty() && !wanted.broadcast) {
    return "ERR PREFIX option requires BCAST mode to be enabled";
  }
  if (now.on && now.broadcast != wanted.broadcast) {
    return "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and "
           "then re-enabling it with a different mode.";
  }
  if (wanted.broadcast && (wanted.opt_in || wanted.opt_out)) {
    return "ERR OPTIN and OPTOUT are not compatible with BCAST";
  }
  if (wanted.opt_in && wanted.opt_out) {
    return "ERR You can't specify both OPTIN mode and OPTOUT mode";
  }
  if ((wanted.opt_in && now.opt_out) || (wanted.opt_out && now.opt_in)) {
    return "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and "
           "then re-enabling it with a different mode.";
  }
  return wanted.broadcast ? Overlap(now.prefixes, wanted.prefixes) : "";
}

void Tracking(Call& call) {
  TrackingMode mode;
  Session* target = nullptr;
  const bool on = IsWord(call.words[2], "on");
  std::string error = ReadMode(call, &mode, &target);
  if (error.empty() && !on && !IsWord(call.words[2], "off")) error = kSyntaxError;
  const TrackingMode& now = call.session.tracking;
  if (error.empty() && on) error = Contradiction(now, mode);
  if (!error.empty()) return call.reply.Error(error);
  if (on) {
    if (mode.broadcast && mode.prefixes.empty()) mode.prefixes.emplace_back();
    call.data.tracking.Enable(mode, &call.session, target);
  } else if (now.on) {
    call.data.tracking.Disable(&call.session);
  }
  call.reply.Simple("OK");
}

void Caching(Call& call) {
  TrackingMode& mode = call.session.tracking;
  const bool yes = IsWord(call.words[2], "yes");
  if (!mode.on) {
    return call.reply.Error(
        "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or "
        "OPTOUT mode enabled");
  }
  if (!yes && !IsWord(call.words[2], "no")) return call.reply.Error(kSyntaxError);
  if (yes && !mode.opt_in) {
    return call.reply.Error(
        "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.");
  }
  if (!yes && !mode.opt_out) {
    return call.reply.Error(
        "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.");
  }
  mode.caching = true;
  call.reply.Simple("OK");
}

int64_t RedirectOf(const TrackingMode& mode) {
  return mode.on ? static_cast<int64_t>(mode.redirect) : -1;
}

void GetRedir(Call& call) { call.reply.Integer(RedirectOf(call.session.tracking)); }

void TrackingInfo(Call& call) {
  const TrackingMode& mode = call.session.tracking;
  std::vector<std::string_view> flags = {mode.on ? "on" : "off"};
  if (mode.broadcast) flags.emplace_back("bcast");
  if (mode.opt_in) flags.emplace_back("optin");
  if (mode.opt_in && mode.caching) flags.emplace_back("caching-yes");
  if (mode.opt_out) flags.emplace_back("optout");
  if (mode.opt_out && mode.caching) flags.emplace_back("caching-no");
  if (mode.no_loop) flags.emplace_back("noloop");
  if (mode.broken) flags.emplace_back("broken_redirect");
  call.reply.Map(3);
  call.reply.Bulk("flags");
  call.reply.Set(flags.size());
  for (const std::string_view flag : flags) call.reply.Bulk(flag);
  call.reply.Bulk("redirect");
  call.reply.Integer(RedirectOf(mode));
  call.reply.Bulk("prefixes");
  call.reply.Array(mode.prefixes.size());
  for (const std::string& prefix : mode.prefixes) call.reply.Bulk(prefix);
}

using enum CommandFlag;
using enum Category;

// clang-format off
constexpr Command kTrackingCommands[] = {
    {"client|caching", 3, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "6.0.0",
     Caching, "Enable or disable tracking for the keys that the next command reads.", {}, "CACHING (YES|NO)"},
    {"client|getredir", 2, kNoScript | kLoading | kStale | kAllowBusy, kConnection, "6.0.0",
     GetRedir, "Return the ID of the client that receives this connection's invalidation messages.", {}, "GETREDIR"},
    {"client|tracking", -3, kNoScript | kLoading | kStale, kConnection, "6.0.0", Tracking,
     "Enable invalidation messages for client-side caching. Options: REDIRECT, PREFIX, BCAST, OPTIN, OPTOUT, NOLOOP.",
     {}, "TRACKING (ON|OFF) [<option> ...]"},
    {"client|trackinginfo", 2, kNoScript | kLoading | kStale, kConnection, "6.2.0", TrackingInfo,
     "Return this connection's tracking settings.", {}, "TRACKINGINFO"},
};
// clang-format on

}  // namespace

std::span<const Command> TrackingCommands() { return kTrackingCommands; }

}  // namespace gossamer
