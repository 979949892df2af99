#include "sim/check/app/source_recorder.h"

#include <algorithm>
#include <string>

namespace gossamer::sim::app {
namespace {

using Kind = SourceKey::Kind;

// `word` is a command such as "psubscribe", or the kind of a push such as "pmessage".
Kind KindOf(std::string_view word) {
  if (word.starts_with('p')) return Kind::kPattern;
  return word.starts_with('s') && word != "subscribe" ? Kind::kShardChannel : Kind::kChannel;
}

bool Moves(std::string_view name) { return name.ends_with("lmove") || name.ends_with("poplpush"); }
bool Pops(std::string_view name) { return name.find("pop") != std::string_view::npos; }

// A consumer that only reads its messages removes them with one of these.
bool Removes(std::string_view name) {
  return name == "lrem" || name == "srem" || name.starts_with("zrem");
}

size_t MessagesAddedBy(const WireCommand& command) {
  const std::string_view name = command.name;
  if (name.starts_with("lpush") || name.starts_with("rpush") || name == "sadd")
    return command.arguments.size() - 2;
  return name == "xadd" || name == "zadd" ? 1 : 0;
}

}  // namespace

uint32_t SourceRecorder::NumberOf(Kind kind, std::string_view name, std::string_view group) {
  // A push has no more of a channel's name.
  if (kind >= Kind::kChannel) name = name.substr(0, ScannedReply::kMaxTextBytes);
  const auto [entry, is_new] = numbers_.try_emplace({kind, std::string(name), std::string(group)},
                                                    static_cast<uint32_t>(log_.sources.size()));
  if (is_new) log_.sources.push_back({entry->first});
  return entry->second;
}

void SourceRecorder::OnCommand(const WireCommand& command, Instant now, Effects* effects) {
  const std::string_view name = command.name;
  if (name.ends_with("unsubscribe")) return OnUnsubscribe(command, now);
  if (name == "reset") return OnClosed(Subscription::End::kUnsubscribed, now);
  if (name.ends_with("publish")) {
    const Kind kind = name == "publish" ? Kind::kChannel : Kind::kShardChannel;
    return effects->added.push_back(NumberOf(kind, command.arguments[1]));
  }
  for (const FoundKey& found : command.keys) {
    const std::string_view key = command.arguments[found.at];
    if (name.starts_with("xread")) {
      effects->polled.push_back(
          NumberOf(Kind::kStream, key, name == "xreadgroup" ? command.arguments[2] : ""));
      ++effects->empty_values;
      log_.sources[effects->polled.back()].is_polled = true;
      if (command.arguments[found.at + command.keys.size()] == "$")
        log_.sources[effects->polled.back()].skips.push_back(now);
    } else if (Moves(name) && &found != &command.keys.front()) {
      effects->added.push_back(NumberOf(Kind::kQueue, key));
    } else if (Moves(name) || Pops(name) || Removes(name)) {
      effects->polled.push_back(NumberOf(Kind::kQueue, key));
      effects->only_removes = Removes(name);
      log_.sources[effects->polled.back()].is_polled |= !effects->only_removes;
    } else if (const size_t count = MessagesAddedBy(command); count > 0) {
      effects->added.insert(effects->added.end(), count, NumberOf(Kind::kQueue, key));
    } else if (command.may_write()) {
      const auto known = numbers_.find({Kind::kQueue, std::string(key)});
      if (known == numbers_.end()) continue;
      Source& source = log_.sources[known->second];
      (command.runs_script() ? source.scripted_at : source.changed_at) = now;
    }
  }
}

void SourceRecorder::OnLogged(const Effects& effects, size_t entry) {
  for (const uint32_t source : effects.polled) log_.sources[source].polls.push_back(entry);
  if (!effects.polled.empty() && !effects.only_removes)
    log_.commands[entry].source = effects.polled.front();
}

// A consumer that gets a message from one of several queues is alive for all of them.
void SourceRecorder::OnSuccess(const Effects& effects, const ScannedReply& reply, Instant sent,
                               Instant now) {
  if (reply.values <= effects.empty_values) return;
  if (effects.only_removes && reply.type == ':' && reply.text() == "0") return;
  for (const uint32_t source : effects.polled) log_.sources[source].received.push_back(now);
  for (const uint32_t source : effects.added) log_.sources[source].added.push_back(sent);
}

void SourceRecorder::OnUnsubscribe(const WireCommand& command, Instant now) {
  const Kind kind = KindOf(command.name);
  std::vector<uint32_t> sources;
  for (const std::string_view name : command.arguments.subspan(1))
    sources.push_back(NumberOf(kind, name));
  for (auto one = open_.begin(); command.arguments.size() == 1 && one != open_.end(); ++one) {
    if (log_.sources[one->first].key.kind == kind) sources.push_back(one->first);
  }
  for (const uint32_t source : sources) {
    if (!open_.contains(source)) leaving_.insert(source);
    End(source, Subscription::End::kUnsubscribed, now);
  }
}

std::optional<uint32_t> SourceRecorder::OnPush(const ScannedReply& push, Instant now) {
  const std::string& word = push.text();
  if (!word.ends_with("message") && !word.ends_with("subscribe")) return std::nullopt;
  const uint32_t number = NumberOf(KindOf(word), push.texts[1]);
  Source& source = log_.sources[number];
  if (word.ends_with("message")) {
    source.received.push_back(now);
    return number;
  }
  if (word.ends_with("unsubscribe")) {
    using enum Subscription::End;
    End(number, leaving_.erase(number) > 0 ? kUnsubscribed : kDropped, now);
  } else if (open_.try_emplace(number, source.subscriptions.size()).second) {
    source.subscriptions.push_back({connection_, now});
  }
  return std::nullopt;
}

void SourceRecorder::End(uint32_t source, Subscription::End how, Instant now) {
  const auto open = open_.extract(source);
  if (open.empty()) return;
  Subscription& subscription = log_.sources[source].subscriptions[open.mapped()];
  subscription.until = now;
  subscription.end = how;
}

void SourceRecorder::OnClosed(Subscription::End how, Instant now) {
  while (!open_.empty()) End(open_.begin()->first, how, now);
}

}  // namespace gossamer::sim::app
