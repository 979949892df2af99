#include "tools/gossamer_server/bus/bus_host.h"

#include <optional>
#include <utility>
#include <variant>

#include "asio/post.hpp"
#include "core/base/strings.h"
#include "core/bus/codec.h"
#include "core/cluster/text/node_view.h"
#include "core/node/member/event_log.h"
#include "tools/gossamer_server/os/random_id.h"
#include "tools/os/server_clock.h"

namespace gossamer::server {

BusHost::BusHost(const HostConfig& config, LogFile* log, asio::io_context* io)
    : config_(config), log_(*log), io_(*io), salt_(RandomSeed()) {}

BusHost::~BusHost() { Stop(); }

absl::Status BusHost::Lock() {
  auto conf = file_.Open(StoredPath(config_, config_.nodes_conf));
  if (!conf.ok()) return conf.status();
  loaded_ = *std::move(conf);
  return file_.Start([this](std::string failure) {
    asio::post(io_, [this, failure = std::move(failure)] { OnSaved(failure); });
  });
}

absl::Status BusHost::Start(DataSide* data) {
  data_ = data;
  const std::string path = StoredPath(config_, config_.nodes_conf);
  if (!config_.record_inputs.empty()) {
    input_log_ = std::make_unique<InputLog>(config_.record_bytes);
    if (absl::Status opened = input_log_->Open(StoredPath(config_, config_.record_inputs));
        !opened.ok())
      return opened;
  }
  log_.Notice(loaded_ ? "Node configuration loaded from " + path
                      : "No cluster configuration found in " + path);
  const RecordedNode::Start start{config_.cluster, config_.rules,
                                  std::exchange(loaded_, std::nullopt), RandomSeed(),
                                  "gossamer-server"};
  node_ = std::make_unique<RecordedNode>(start, salt_, &tables_, input_log_.get(), SampleClocks(),
                                         &effects_);
  log_.Notice("I am " + state().peers.name(state().myself).str());
  // The node may have corrected what it read, and tools read the file.
  if (start.conf) SaveNow();
  Execute();
  if (absl::Status listening = links_.Listen(); !listening.ok()) return listening;
  Turn([](Now) {});
  return absl::OkStatus();
}

void BusHost::Stop() {
  if (std::exchange(stopped_, true)) return;
  timer_.cancel();
  links_.Stop();
  file_.Stop();
  if (node_ == nullptr) return;
  SaveNow();
  saves_ = {};
  effects_.Clear();
  node_ = nullptr;
}

// ---- Turns ----

void BusHost::Turn(absl::FunctionRef<void(Now)> input) {
  const Now now = clocks_.Align(SampleClocks());
  const DataStatus status = data_->status();
  effects_.Clear();
  node_->OnData(member_.FactsFor(status, now));
  if (member_.NoteCompleteness(status)) {
    node_->OnConfig(now, member_.Options(), &effects_);
    Execute();
  }
  input(now);
  Execute();
  node_->EndBatch(now, &effects_);
  Execute();
  links_.Flush();
  log_.SetRole(state().i_am_primary() ? 'M' : 'S');
  if (ClusterUpdate update = member_.EndTurn(node(), now); !update.empty()) {
    data_->Apply(std::move(update));
  }
  if (const Instant due = node().NextDeadline(); std::exchange(armed_, due) != due) TickAt(due);
}

void BusHost::TickAt(Instant due) {
  timer_.expires_after(TimeUntil(due));
  timer_.async_wait([this](const std::error_code& error) {
    if (error || stopped_) return;
    armed_ = kNever;
    if (IsSilent()) return TickAt(MonotonicNow() + Millis(50));
    Turn([this](Now now) { node_->Tick(now, &effects_); });
  });
}

// Nothing adds to the list while this loop reads it: a link that fails meanwhile is reported to the
// node in a later turn.
void BusHost::Execute() {
  for (const Effect& effect : effects_.list()) {
    if (const auto* send = std::get_if<Send>(&effect)) {
      if (!saves_.Hold(*send)) SendNow(send->link, *send->message);
    } else if (const auto* open = std::get_if<Open>(&effect)) {
      const Endpoint& to = open->address->get().address.endpoint;
      links_.Open(open->link, filter_.no_new_links ? Endpoint{} : to);
    } else if (const auto* close = std::get_if<Close>(&effect)) {
      links_.Close(close->link);
    } else if (const auto* persist = std::get_if<Persist>(&effect)) {
      saves_.Ask(*persist);
      StartSave();
    } else if (const auto* deliver = std::get_if<Deliver>(&effect)) {
      const Message& message = *deliver->message;
      if (const auto* body = std::get_if<gossamer::Publish>(&message.body)) {
        data_->Deliver({message.type == MessageType::kPublishShard, body->channel, body->message});
      }
    } else {
      member_.Take(node(), effect);
    }
  }
  effects_.Clear();
}

void BusHost::SendNow(LinkId id, const Message& message) {
  const auto link = links_.Find(id);
  if (link == nullptr) return;
  Encode(message, tables_.pool.names(), link->out());
  LogSent(state(), id, message, &log_);
  links_.NoteOutput(*link);
}

// ---- Input from links ----

BusLinks::Events BusHost::LinkEvents() {
  BusLinks::Events events;
  events.up = [this](BusLink& link) {
    Turn([&](Now now) { node_->OnLinkUp(now, link.id(), link.peer(), &effects_); });
  };
  events.bytes = [this](BusLink& link, ByteSpan bytes) { OnBytes(link, bytes); };
  events.down = [this](LinkId id, LinkError error) {
    Turn([&](Now now) { node_->OnLinkDown(now, id, error, &effects_); });
  };
  events.queue = [this](LinkId id, uint64_t bytes) {
    Turn([&](Now now) { node_->OnQueue(now, id, bytes, &effects_); });
  };
  events.is_identified = [this](LinkId id) {
    return state().links.Contains(id) && state().links.peer(id).valid();
  };
  return events;
}

void BusHost::OnBytes(BusLink& link, ByteSpan bytes) {
  if (!IsSilent()) return TakeBytes(link, bytes);
  if (!held_.Hold(link.id().value, bytes)) links_.Reset(link.id());
}

bool BusHost::IsSilent() {
  if (member_.IsSilent(data_->busy_since(), MonotonicNow())) return true;
  for (const auto& [id, bytes] : held_.TakeHeld()) {
    if (const auto link = links_.Find(LinkId{id})) TakeBytes(*link, BytesOf(bytes));
  }
  return false;
}

void BusHost::TakeBytes(BusLink& link, ByteSpan bytes) {
  Turn([&](Now now) {
    // The last call returns no frame, and releases the one before it.
    while (!link.closed()) {
      ByteSpan frame;
      const FrameError error = link.reader().Read(&bytes, &frame);
      if (error != FrameError::kNone) {
        node_->OnBadBytes(now, link.id(), error, &effects_);
      } else if (!frame.empty()) {
        TakeFrame(link, frame, now);
      }
      Execute();
      if (frame.empty()) break;
    }
  });
  links_.NoteInput(link);
}

void BusHost::TakeFrame(BusLink& link, ByteSpan frame, Now now) {
  const uint16_t type = PeekType(frame);
  if (filter_.type == PacketFilter::kAll || filter_.type == type) {
    counters_.CountReceived(type);
    if (filter_.close_link) links_.Reset(link.id());
  } else if (Member::NeedsPause(static_cast<MessageType>(type))) {
    kept_frames_.push_back({link.id(), {frame.begin(), frame.end()}});
    member_.BeginPause(now);
  } else {
    const uint64_t refused = state().stats.bad_frames;
    node_->OnFrame(now, link.id(), link.peer(), frame, &effects_);
    if (state().stats.bad_frames != refused) counters_.CountReceived(type);
  }
}

void BusHost::ConfirmPause() {
  if (stopped_) return;
  const KeptFrame frame = std::move(kept_frames_.front());
  kept_frames_.pop_front();
  Turn([&](Now now) {
    if (const auto link = links_.Find(frame.link)) {
      node_->OnFrame(now, frame.link, link->peer(), frame.bytes, &effects_);
    }
    member_.EndPause();
  });
}

// ---- nodes.conf ----

void BusHost::StartSave() {
  if (const auto save = saves_.Begin()) {
    file_.Save(node().SerializeState(SampleClocks()), save->fsync);
  }
}

void BusHost::SaveNow() {
  const std::string error = file_.SaveNow(node().SerializeState(SampleClocks()), true);
  if (error.empty()) return;
  log_.Warning("Cluster configuration not saved: " + error +
               " (see runbook.md#nodesconf-cannot-be-saved)");
}

void BusHost::OnSaved(const std::string& error) {
  if (stopped_) return;
  const PersistResult result = error.empty() ? PersistResult::kDone : PersistResult::kFailed;
  if (!error.empty()) ++saves_failed_;
  Turn([&](Now now) {
    member_.NoteSave(error, now.mono);
    // What waited leaves before anything that the node says now.
    const Ticket ticket = saves_.End(
        node().Releases(result), [this](const Send& send) { SendNow(send.link, *send.message); });
    node_->OnPersisted(now, ticket, result, &effects_);
  });
  StartSave();
}

// ---- Calls of the data node ----

CommandReply BusHost::Command(const ClusterCommand& command, const std::vector<SlotKeys>& keys) {
  CommandReply reply;
  member_.NoteCommand();
  Turn([&](Now now) { reply = node_->OnCommand(now, command, keys, &effects_); });
  const std::string word = command.words.size() == 1 ? Lower(command.words[0]) : "";
  if (word == "info" && reply.ok()) reply.text = counters_.Shown(reply.text);
  return word == "links" ? LinksReply() : reply;
}

// The host makes this reply, as the node does not know the buffers of its links.
CommandReply BusHost::LinksReply() const {
  const PeerTable& peers = state().peers;
  std::vector<CommandReply> items;
  for (const NodeKey peer : NodesByName(state())) {
    const auto add = [&](LinkId id) {
      if (const auto link = links_.Find(id))
        items.push_back(link->Describe(peers.name(peer).str()));
    };
    if (peers.HasOutLink(peer)) add(peers.out_link(peer));
    if (peers.HasInLink(peer)) add(peers.in_link(peer));
  }
  return CommandReply::Array(std::move(items));
}

bool BusHost::AcceptsReplica(const SyncRequest& request) {
  if (node().accepts_replicas()) return true;
  Turn([&](Now now) { node_->OnSyncRequest(now, request, &effects_); });
  return false;
}

void BusHost::Configure() {
  member_.NoteCommand();
  Turn([&](Now now) { node_->OnConfig(now, member_.Options(), &effects_); });
  links_.NoteConfig();
}

BusFacts BusHost::facts() const {
  BusFacts facts = links_.facts();
  facts.saves_failed = saves_failed_;
  return facts;
}

void BusHost::ResetCounters() {
  counters_ = {};
  counters_.Reset(Command({{"INFO"}}, {}).text);
}

void BusHost::Publish(const std::vector<ChannelMessage>& messages) {
  // Clients may publish while the data is loaded, when there is no link yet.
  if (node_ == nullptr) return;
  Turn([&](Now now) {
    for (const ChannelMessage& one : messages) {
      node_->OnPublish(now, one.sharded, one.channel, one.text, &effects_);
    }
  });
}

void BusHost::KillLinks(NodeKey node, bool outbound, bool inbound) {
  const PeerTable& peers = state().peers;
  if (outbound && peers.HasOutLink(node)) links_.Reset(peers.out_link(node));
  if (inbound && peers.HasInLink(node)) links_.Reset(peers.in_link(node));
}

}  // namespace gossamer::server
