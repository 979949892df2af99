// The part of SyncHost that answers other nodes.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/node/clients/connection.h"
#include "core/node/member/peer_status.h"
#include "core/node/sync/gossip_view.h"
#include "core/node/sync/sync_host.h"

namespace gossamer::server {

bool SyncHost::OnReplconf(Call& call) {
  const bool request = call.words.size() == 4 && IsWord(call.words[1], "sync");
  const bool claims = call.words.size() == 3 && IsWord(call.words[1], kSyncCopyOption);
  if (env_.member == nullptr || (!request && !claims)) return false;
  // A term must not end in the middle of a script or a transaction.
  if (data_.scripting.running != nullptr || call.session.in_exec) {
    call.reply.Error("BUSY A script or a transaction is running");
  } else {
    request ? OnRequest(call) : OnCopyClaim(call);
  }
  return true;
}

void SyncHost::OnRequest(Call& call) {
  if (data_.routing->shard_id.empty()) return call.reply.Error("LOADING The node is starting");
  // Nodes can swap their addresses, and none must take another one's seat.
  if (call.words[2] != MyNodeId(*data_.routing)) {
    return call.reply.Error("ERR This is another node, " + MyNodeId(*data_.routing));
  }
  const absl::StatusOr<sync_replication::Request> request =
      sync_replication::ParseRequest(call.words[3]);
  if (!request.ok()) {
    return call.reply.Error("ERR Invalid sync request: " + std::string(request.status().message()));
  }
  // Replies must keep their order, and a connection has at most one held answer.
  if (std::ranges::count(held_answers_, call.session.id, &HeldAnswer::client) != 0) {
    participant_.store().SaveAgain();
  }
  sync_replication::Answer answer = AnswerTo(*request);
  // The answer may tell a successor that this node no longer uses its lease.
  if (Activate()) Advance();
  data_.commit.poll_wanted = active_;
  AddTail(*request, &answer);
  if (answer.copy != 0) {
    answer.unix_ms = static_cast<uint64_t>(data_.now.wall.ms());
    if (request->kind == sync_replication::Request::Kind::kLead) {
      OnHeartbeat(*request);
    } else if (StreamHash() != 0) {
      answer.stream = StreamHash();
      answer.history = data_.log.HistoryAt(data_.log.end());
    }
  }
  if (request->shard == participant_.store().state().shard ||
      writer_.ended() == writer_.requested()) {
    return call.reply.Simple(AnswerText(answer));
  }
  std::erase_if(held_answers_, [this](const HeldAnswer& held) {
    return parts_.clients->Find(held.client) == nullptr;
  });
  GOSSAMER_CHECK(!std::ranges::contains(held_answers_, call.session.id, &HeldAnswer::client));
  held_answers_.push_back({writer_.requested(), call.session.id, answer});
}

void SyncHost::OnHeartbeat(const sync_replication::Request& request) {
  if (request.term != followed_term_) return;
  // After a partition a new connection is up sooner than TCP retransmits on the old one. A primary
  // that prepares a full sync sends an empty line every second.
  constexpr Duration kSilence = Seconds(2);
  const Duration gap = data_.now.mono - std::exchange(last_heartbeat_, data_.now.mono);
  if (request.unheard != 0) parts_.primary->ReconnectIfSilent(kSilence, gap > kSilence);
}

sync_replication::Answer SyncHost::AnswerTo(const sync_replication::Request& request) {
  using Kind = sync_replication::Request::Kind;
  if (request.kind == Kind::kHandover) return {.verdict = handover_.OnRequest(*request.record)};
  bool forgotten = false;
  if (request.kind == Kind::kTrial || request.kind == Kind::kVote) {
    env_.member->Inspect([&](const ClusterNode& member) {
      forgotten = IsForgottenShard(member.state(), *request.record);
    });
  }
  // Its slots may have a new owner, beside which a term would let it serve.
  if (forgotten) return {};
  bool suspected = false;
  if (request.kind == Kind::kSuspect) {
    env_.member->Inspect([&](const ClusterNode& member) {
      const std::optional<NodeName> name = NodeName::Parse(request.suspect);
      const NodeKey node = name ? member.state().peers.Find(*name) : kNoKey;
      // An operator may have had this node forget a dead primary.
      suspected =
          !node.valid() || (node != member.state().myself && SeemsDown(member.state(), node));
    });
  }
  const sync_replication::Store& store = participant_.store();
  const bool own = request.shard == data_.routing->shard_id;
  if ((own || request.shard == participant_.view().shard) && viewed_ != data_.reroutes)
    RefreshView();
  // A promise counts from the real time, which is later than that of the turn.
  AdvanceTime(env_.clock.Read(), &data_.now);
  // A candidate relies on an offset that includes all that was acknowledged in this turn.
  if (own && (!active_ || request.kind != Kind::kLead))
    participant_.SetData(ViewOfData(), data_.now.mono);
  GOSSAMER_CHECK(!witnessing_);
  witnessing_ = !own && request.shard != store.state().shard;
  if (request.kind == Kind::kLead && store.Find(request.shard) == nullptr) PruneStore();
  sync_replication::Answer answer = participant_.OnRequest(request, suspected, data_.now.mono);
  witnessing_ = false;
  return answer;
}

void SyncHost::AddTail(const sync_replication::Request& request,
                       sync_replication::Answer* answer) const {
  const ReplicationLog& log = data_.log;
  if (request.tail_stream == 0 || request.shard != participant_.view().shard || StreamHash() == 0 ||
      std::cmp_less(request.tail_from, log.begin()) ||
      std::cmp_greater(request.tail_from, log.end()))
    return;
  if (request.tail_stream != StreamHash()) {
    const auto from = static_cast<int64_t>(request.tail_from);
    const auto requested = [&](const std::string& id) {
      return HashText(id) == request.tail_stream;
    };
    const bool continues = from < log.end() && std::ranges::any_of(log.IdsUpTo(from), requested);
    if (continues && !data_.Has(Bug::kSyncTailOfOwnStream)) answer->later_id = log.id_to_follow();
    return;
  }
  answer->tail_end = static_cast<uint64_t>(log.end());
  answer->tail = log.Copy(static_cast<int64_t>(request.tail_from), sync_replication::kMaxTailBytes);
  GOSSAMER_CHECK(request.tail_from + answer->tail.size() <= answer->tail_end);
}

void SyncHost::PruneStore() {
  std::set<std::string> shards;
  env_.member->Inspect([&shards](const ClusterNode& member) {
    const auto& peers = member.state().peers;
    for (const NodeKey node : peers.order()) shards.insert(peers.facts(node).shard_id.str());
  });
  participant_.store().Prune(
      [&shards](const std::string& shard) { return shards.contains(shard); });
}

void SyncHost::WatchWitnessedShards() {
  next_watch_ = data_.now.mono + Millis(250);
  if (participant_.store().state().entries.empty() || data_.routing->shard_id.empty()) return;
  sync_replication::ForeignPrimaries primaries;
  env_.member->Inspect([&primaries](const ClusterNode& member) {
    primaries = FindForeignPrimaries(member.state());
  });
  witnessing_ = true;
  participant_.WatchForeignPrimaries(primaries, data_.now.mono);
  witnessing_ = false;
}

// A witness's own clients do not depend on the records of other shards, and do not wait for them.
bool SyncHost::Save(const std::string& text) {
  if (!witnessing_ || participant_.store().failing() || data_.Has(Bug::kSyncWitnessBlocks))
    return writer_.Write(SyncConfPath(config_), text);
  writer_.WriteInBackground(SyncConfPath(config_), text);
  return true;
}

void SyncHost::OnWriteEnded(bool saved) {
  if (!saved) participant_.store().OnSaveFailed();
  std::erase_if(held_answers_, [&](const HeldAnswer& held) {
    if (held.write > writer_.ended()) return false;
    if (Connection* const client = parts_.clients->Find(held.client)) {
      // An answer without a seat counts for nothing.
      const std::string text = AnswerText(saved ? held.answer : sync_replication::Answer{});
      parts_.clients->Push(&client->session(), "+" + text + "\r\n");
    }
    return true;
  });
}

void SyncHost::OnCopyClaim(Call& call) {
  const std::vector<std::string> parts =
      absl::StrSplit(ToAbsl(call.words[2]), absl::MaxSplits(':', 2));
  uint64_t term = 0;
  uint64_t copy = 0;
  if (parts.size() != 3 || !ParseU64(parts[1], &term) || !ParseU64(parts[2], &copy) || copy == 0) {
    return call.reply.Error("ERR REPLCONF sync-copy expects shard:term:copy");
  }
  if (term == 0 || term != data_.commit.term || parts[0] != participant_.view().shard) {
    return call.reply.Error("NOMASTERLINK This node is not the primary of that term");
  }
  // What the connection has acknowledged so far may be of another term.
  if (call.session.replica) return call.reply.Error("ERR REPLCONF sync-copy must precede PSYNC");
  parts_.replica_links->SetSyncCopy(call.session.id, copy);
  call.reply.Simple("OK");
}

bool SyncHost::RefuseSync(Call& call) const {
  // SYNC is what backup tools send, and an operator may want the data of a shard that is down.
  if (!data_.commit.holds() || data_.commit.term != 0 || call.words.size() == 1) return false;
  call.reply.Error("NOMASTERLINK This primary feeds no replica until it has won a term");
  return true;
}

}  // namespace gossamer::server
