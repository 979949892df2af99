#include "core/commands/state/key_tracking.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/resp/reply_writer.h"

namespace gossamer {
namespace {

// The sizes of the tree nodes for one reader and for one key.
constexpr size_t kReaderBytes = 48;
constexpr size_t kTrackedKeyBytes = 128;

size_t TrackedBytes(std::string_view key, size_t readers) {
  return kTrackedKeyBytes + key.size() + readers * kReaderBytes;
}

}  // namespace

// ---- Who tracks ----

void KeyTracking::Enable(const TrackingMode& mode, Session* session, Session* target) {
  std::vector<std::string> prefixes = std::move(session->tracking.prefixes);
  const auto known = std::ssize(prefixes);
  for (const std::string& prefix : mode.prefixes) {
    if (!mode.broadcast || !prefixes_[prefix].insert(session->id).second) continue;
    prefixes.push_back(prefix);
    session->name_bytes += NameBytes(prefix);
  }
  std::ranges::sort(prefixes.begin() + known, prefixes.end());
  std::ranges::inplace_merge(prefixes, prefixes.begin() + known);
  session->tracking = mode;
  session->tracking.on = true;
  session->tracking.prefixes = std::move(prefixes);
  clients_[session->id] = session;
  if (target != nullptr) targets_[target->id] = target;
  keys_.Observe(this, true);
}

void KeyTracking::Disable(Session* session) {
  for (const std::string& prefix : session->tracking.prefixes) {
    session->name_bytes -= NameBytes(prefix);
    const auto found = prefixes_.find(prefix);
    if (found == prefixes_.end()) continue;
    found->second.erase(session->id);
    if (found->second.empty()) prefixes_.erase(found);
  }
  departed_ = departed_ || !session->tracking.broadcast;
  session->tracking = {};
  clients_.erase(session->id);
  if (!clients_.empty()) return;
  keys_.Observe(this, false);
  ForgetReaders();
  changed_.clear();
  evicted_.clear();
  expired_.clear();
  changed_by_prefix_.clear();
  flushed_ = false;
}

void KeyTracking::ForgetReaders() {
  readers_.clear();
  items_ = bytes_ = evicted_bytes_ = 0;
}

void KeyTracking::End(Session* session) {
  if (session->tracking.on) Disable(session);
  targets_.erase(session->id);
}

// ---- What is read and changes ----

void KeyTracking::Remember(const Session& session, std::span<const Key> keys, size_t most_keys) {
  const TrackingMode& mode = session.tracking;
  if (mode.broadcast || (mode.opt_in && !mode.caching) || (mode.opt_out && mode.caching)) return;
  const size_t bytes_before = bytes_;
  for (const Key& key : keys) {
    auto found = readers_.find(key.text);
    if (found == readers_.end()) {
      found = readers_.emplace(key.text, Ids()).first;
      bytes_ += TrackedBytes(key.text, 0);
    }
    if (!found->second.insert(session.id).second) continue;
    ++items_;
    bytes_ += kReaderBytes;
  }
  // This frees at least as many keys and bytes as were added. Step takes care of the rest.
  Limit(most_keys, keys.back().text, (bytes_ - bytes_before) / kTrackedKeyBytes + 1);
}

void KeyTracking::Limit(size_t most_keys, std::string_view behind, size_t budget) {
  const auto too_large = [&] {
    const size_t kept = readers_.size() - evicted_.size();
    return (most_keys != 0 && kept > most_keys) ||
           (kept != 0 && bytes_ - evicted_bytes_ > most_bytes_);
  };
  if (!too_large()) return;
  auto next = readers_.upper_bound(behind);
  while (budget != 0 && too_large()) {
    if (next == readers_.end()) next = readers_.begin();
    if (evicted_.insert(next->first).second) {
      evicted_bytes_ += TrackedBytes(next->first, next->second.size());
      --budget;
    }
    ++next;
  }
}

void KeyTracking::Step(size_t most_keys) {
  // The sizes of evicted keys must not change before the next Tell.
  if (evicted_.empty()) Sweep();
  Limit(most_keys);
}

void KeyTracking::Sweep() {
  if (!next_to_sweep_ && std::exchange(departed_, false)) next_to_sweep_.emplace();
  if (!next_to_sweep_) return;
  auto at = readers_.lower_bound(*next_to_sweep_);
  for (size_t visited = 0; visited < kKeysPerStep && at != readers_.end();) {
    auto& [key, ids] = *at;
    visited += ids.size();
    const size_t gone = std::erase_if(ids, [this](uint64_t id) { return !clients_.contains(id); });
    items_ -= gone;
    bytes_ -= ids.empty() ? TrackedBytes(key, gone) : gone * kReaderBytes;
    at = ids.empty() ? readers_.erase(at) : std::next(at);
  }
  next_to_sweep_ = at == readers_.end() ? std::nullopt : std::optional(at->first);
}

void KeyTracking::OnChange(DatabaseId /*database*/, std::string_view key) {
  if (readers_.find(key) != readers_.end()) changed_.emplace(key);
  // The longest prefix of `rest` is the last entry up to `rest`, or also a prefix of that entry.
  std::string_view rest = key;
  for (auto above = prefixes_.upper_bound(rest); above != prefixes_.begin();
       above = prefixes_.upper_bound(rest)) {
    const std::string& prefix = std::prev(above)->first;
    auto common = static_cast<size_t>(std::ranges::mismatch(rest, prefix).in1 - rest.begin());
    if (common == prefix.size()) {
      changed_by_prefix_[prefix].emplace(key);
      if (common-- == 0) return;
    }
    rest = rest.substr(0, common);
  }
}

void KeyTracking::NoteExpired(std::string_view key) {
  if (HasNews()) expired_.emplace(key);
}

void KeyTracking::OnChangeOfAll() { flushed_ = true; }

// ---- Messages ----

void KeyTracking::Send(CommandHost* host, Session* client,
                       const std::vector<std::string_view>* keys) {
  Session* to = client;
  const uint64_t redirect = client->tracking.redirect;
  std::string bytes;
  if (redirect != 0) {
    const auto target = targets_.find(redirect);
    client->tracking.broken = target == targets_.end();
    if (!client->tracking.broken) to = target->second;
  }
  ReplyWriter reply(to->protocol, &bytes);
  if (client->tracking.broken) {
    if (!reply.resp3()) return;
    reply.Push(2);
    reply.Bulk("tracking-redir-broken");
    reply.Integer(static_cast<int64_t>(redirect));
  } else if (reply.resp3()) {
    reply.Push(2);
    reply.Bulk("invalidate");
  } else if (to != client && to->subscription_count() != 0) {
    // To a client of RESP2 that listens it looks like a message of a channel.
    reply.Array(3);
    reply.Bulk("message");
    reply.Bulk("__redis__:invalidate");
  } else {
    return;
  }
  if (!client->tracking.broken && keys == nullptr) {
    reply.Null();
  } else if (!client->tracking.broken) {
    reply.Array(keys->size());
    for (const std::string_view key : *keys) reply.Bulk(key);
  }
  to->runs ? void(to->messages += bytes) : host->Push(to, bytes);
}

void KeyTracking::TellReaders(CommandHost* host, const std::string& key, const Session* except) {
  const auto found = readers_.find(key);
  if (found == readers_.end()) return;
  const std::vector<std::string_view> keys = {key};
  for (const uint64_t id : found->second) {
    const auto client = clients_.find(id);
    const bool wants = client != clients_.end() && !client->second->tracking.broadcast;
    if (wants && client->second != except) Send(host, client->second, &keys);
  }
  items_ -= found->second.size();
  bytes_ -= TrackedBytes(key, found->second.size());
  readers_.erase(found);
}

void KeyTracking::Tell(CommandHost* host, const Session* running) {
  const auto changed = std::exchange(changed_, {});
  const auto evicted = std::exchange(evicted_, {});
  evicted_bytes_ = 0;
  const auto expired = std::exchange(expired_, {});
  const auto by_prefix = std::exchange(changed_by_prefix_, {});
  const bool skips_own = running != nullptr && running->tracking.no_loop;
  if (std::exchange(flushed_, false)) {
    ForgetReaders();
    for (const auto& [id, client] : clients_) Send(host, client, nullptr);
    return;
  }
  // Whoever changes a key knows of it, but nobody knows that a key is let go.
  for (const std::string& key : evicted) TellReaders(host, key, nullptr);
  for (const std::string& key : changed) {
    TellReaders(host, key, skips_own && !expired.contains(key) ? running : nullptr);
  }
  for (const auto& [prefix, names] : by_prefix) {
    const auto found = prefixes_.find(prefix);
    if (found == prefixes_.end()) continue;
    const std::vector<std::string_view> keys(names.begin(), names.end());
    std::vector<std::string_view> gone = keys;
    std::erase_if(gone, [&expired](std::string_view key) { return !expired.contains(key); });
    for (const uint64_t id : found->second) {
      const std::vector<std::string_view>& news = skips_own && running->id == id ? gone : keys;
      if (!news.empty()) Send(host, clients_.at(id), &news);
    }
  }
}

}  // namespace gossamer
