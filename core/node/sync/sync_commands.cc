// The part of SyncHost that runs the commands of operators.
#include <string>
#include <utility>

#include "absl/strings/str_replace.h"
#include "core/base/integer_text.h"
#include "core/base/strings.h"
#include "core/node/sync/sync_host.h"
#include "core/node/sync/sync_text.h"
#include "core/sync/command_checks.h"
#include "core/sync/removal.h"

namespace gossamer::server {
namespace {

bool IsArgument(const ClusterCommand& command, size_t index, std::string_view name) {
  return index < command.words.size() && IsWord(command.words[index], name);
}

// Tools end a migration between two other shards by sending SETSLOT NODE to every primary.
bool MovesSlotKeyByKey(const ClusterCommand& command, const Routing& routing) {
  if (!IsArgument(command, 0, "setslot") || IsArgument(command, 2, "stable")) return false;
  uint64_t slot = 0;
  const bool assigns = IsArgument(command, 2, "node") && command.words.size() > 3 &&
                       ParseU64(command.words[1], &slot) && slot < kSlots;
  return !assigns ||
         (routing.owner[slot] == routing.myself) != (command.words[3] == MyNodeId(routing));
}

CommandReply ReplyOf(const absl::Status& status) {
  if (status.ok()) return CommandReply::Ok();
  const std::string code = absl::IsUnavailable(status) ? "TRYAGAIN " : "ERR ";
  return {CommandReply::Kind::kError, code + std::string(status.message()), 0, {}};
}

}  // namespace

// An offset in another shard's stream, or that of a replica which cannot be elected, must not rank
// a node before its siblings.
int64_t SyncHost::data_offset() const {
  return parts_.primary->foreign() || !data_.electable() ? 0 : data_.log.end();
}

sync_replication::Status SyncHost::status() const {
  sync_replication::Status status = participant_.status();
  status.data_offset = status.superseded ? 0 : data_offset();
  status.down = !data_.commit.refusal.empty() && participant_.view().owns_slots;
  if (const size_t slots = handover_.UnclaimedSlots(); slots != 0) {
    status.missing = "another shard has taken " + std::to_string(slots) +
                     " slots but has not claimed them" + (status.missing.empty() ? "" : "; ") +
                     status.missing;
  }
  if (data_.replica && MustSaveData()) {
    status.missing =
        "the mode has ended, and this replica has to save its data before it follows a primary "
        "that may lack acknowledged writes; see the log";
  }
  for (const auto& [node, contact] : contacts_) {
    const std::string& problem = contact.link->problem();
    if (!status.missing.empty() && !problem.empty()) status.missing += "; " + problem;
  }
  return status;
}

CommandReply SyncHost::RunCluster(const ClusterCommand& command,
                                  const std::vector<SlotKeys>& keys) {
  const bool failover = IsArgument(command, 0, "failover");
  // The data check of an asynchronous primary is the cluster member's.
  const bool checks_data = data_.unchecked_position && !data_.commit.enabled();
  if (IsArgument(command, 0, "sync") ||
      (failover && IsArgument(command, 1, "accept-loss") && !checks_data)) {
    return RunOperatorCommand(command);
  }
  if (IsArgument(command, 0, "canremove") && command.words.size() == 2)
    return CanRemove(command.words[1]);
  if (command.from_primary) return env_.member->Command(command, keys);
  // A new node gets its record with its first slot.
  const bool synchronous =
      data_.commit.enabled() || participant_.mode() == sync_replication::Mode::kNew;
  if (synchronous && MovesSlotKeyByKey(command, *data_.routing)) {
    return {CommandReply::Kind::kError, std::string(kKeyByKeyError), 0, {}};
  }
  if (IsArgument(command, 0, "explain") && command.words.size() == 1) {
    CommandReply reply = env_.member->Command(command, keys);
    if (reply.ok()) reply.text += SyncExplanation(status());
    return reply;
  }
  if (active_ && IsArgument(command, 0, "replicate") && command.words.size() > 1) {
    const std::string& target = command.words[1];  // or the first word of NO ONE
    absl::Status able = CheckReplicate(participant_.facts(), target);
    if (!participant_.view().IsMember(target))
      able.Update(CheckLeaveShard(participant_.facts(), ViewOfData()));
    if (!able.ok()) return ReplyOf(able);
  }
  if (!data_.commit.enabled()) return env_.member->Command(command, keys);
  if (failover && data_.replica) {
    const absl::Status able = participant_.MayFailOver(/*forced=*/command.words.size() > 1);
    if (!able.ok()) return ReplyOf(able);
  }
  for (const char* name :
       {"addslots", "addslotsrange", "delslots", "delslotsrange", "flushslots"}) {
    if (IsArgument(command, 0, name)) return AssignSlots(command, keys);
  }
  CommandReply reply = env_.member->Command(command, keys);
  if (reply.ok() && IsArgument(command, 0, "info")) AmendClusterInfo(&reply.text);
  return reply;
}

// The cluster member does not know that the gate is closed.
void SyncHost::AmendClusterInfo(std::string* text) const {
  if (data_.commit.refusal.empty() || !participant_.view().owns_slots) return;
  *text = absl::StrReplaceAll(*text, {{"cluster_state:ok", "cluster_state:fail"}});
  // Clients split these lines at every colon.
  *text +=
      "cluster_sync_missing:" + absl::StrReplaceAll(status().missing, {{": ", " - "}, {":", " "}}) +
      "\r\n";
}

CommandReply SyncHost::RunOperatorCommand(const ClusterCommand& command) {
  const bool enables = IsArgument(command, 1, "enable");
  const bool disables = IsArgument(command, 1, "disable");
  if (command.words.size() != 2 || (IsArgument(command, 0, "sync") && !enables && !disables)) {
    return CommandReply::Error(
        "expected CLUSTER SYNC ENABLE, CLUSTER SYNC DISABLE or CLUSTER "
        "FAILOVER ACCEPT-LOSS, without further arguments");
  }
  if (data_.routing->shard_id.empty())
    return ReplyOf(absl::UnavailableError("The node is starting"));
  RefreshView();
  rechecks_ = data_.commit.poll_wanted = true;
  if (enables) return ReplyOf(participant_.Enable(ViewOfData()));
  return ReplyOf(disables ? participant_.Disable(ViewOfData())
                          : handover_.AcceptLoss(ViewOfData()));
}

CommandReply SyncHost::CanRemove(const std::string& node) {
  if (data_.routing->shard_id.empty())
    return ReplyOf(absl::UnavailableError("The node is starting"));
  RefreshView();
  const sync_replication::DataView data = ViewOfData();
  sync_replication::RemovalFacts local{.leader = participant_.leader(),
                                       .has_keys = data_.keys.size() != 0,
                                       .moves_slots = data.migrating || data.open_slot};
  for (const ConnectedReplica& replica : data_.followers) {
    // A backup tool announces no port.
    if (replica.online && replica.port != 0) local.online_replicas.push_back(replica.node_id);
  }
  return ReplyOf(CheckRemoval(participant_.facts(), local, node));
}

CommandReply SyncHost::AssignSlots(const ClusterCommand& command,
                                   const std::vector<SlotKeys>& keys) {
  const auto own_slots = [this] {
    SlotSet slots;
    env_.member->Inspect([&slots](const ClusterNode& member) {
      slots = member.state().peers.facts(member.state().myself).slots->set();
    });
    return slots;
  };
  const SlotSet before = own_slots();
  CommandReply reply = env_.member->Command(command, keys);
  if (!reply.ok()) return reply;
  SlotSet added = own_slots();
  SlotSet removed = before;
  removed -= added;
  added -= before;
  handover_.OnAssigned(added, removed);
  return reply;
}

}  // namespace gossamer::server
