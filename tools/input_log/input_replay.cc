#include "tools/input_log/input_replay.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/cluster/cluster_node.h"
#include "core/cluster/snapshot.h"
#include "tools/input_log/effects_hash.h"
#include "tools/input_log/input_log.h"

namespace gossamer {
namespace {

// Takes the next part from the front of *bytes. Returns false at their end, and also, with *broken
// set, when what follows is no whole part.
bool Next(std::string_view* bytes, proto::InputLogPart* part, bool* broken) {
  if (bytes->empty()) return false;
  uint64_t size = 0;
  size_t at = 0;
  for (int shift = 0; shift < 35 && at < bytes->size(); shift += 7) {
    const auto byte = static_cast<uint8_t>((*bytes)[at++]);
    size |= uint64_t{byte & 0x7fu} << shift;
    if ((byte & 0x80) != 0) continue;
    if (size > bytes->size() - at ||
        !part->ParseFromArray(bytes->data() + at, static_cast<int>(size))) {
      break;
    }
    bytes->remove_prefix(at + size);
    return true;
  }
  *broken = true;
  return false;
}

// A log of a server without keys has none of these fields. A damaged one may have more of one kind.
std::vector<SlotKeys> KeysOf(const proto::Input& in) {
  std::vector<SlotKeys> keys;
  for (int i = 0; i < std::min(in.key_slots_size(), in.key_counts_size()); ++i) {
    keys.push_back({static_cast<Slot>(in.key_slots(i) % kSlots), in.key_counts(i)});
  }
  return keys;
}

DataFacts FactsOf(const proto::InputFacts& in) {
  const auto loaded = std::min(in.loaded(), static_cast<uint32_t>(LoadedData::kDamaged));
  const auto term = std::min(in.sync_term(), static_cast<uint32_t>(SyncTerm::kFollowed));
  return {in.repl_offset(),
          in.link_up(),
          Instant{in.data_fresh_us()},
          in.has_keys(),
          in.writes_paused(),
          in.has_functions(),
          static_cast<LoadedData>(loaded),
          in.copying(),
          static_cast<SyncTerm>(term),
          in.files_replaced(),
          in.from_old_sync()};
}

// Says whether a host can have had these times after `before`; no sum of such ones overflows.
bool ArePossible(int64_t mono_us, int64_t wall_us, Instant before) {
  constexpr int64_t kMaxUs = int64_t{1} << 56;
  return mono_us >= before.us && mono_us < kMaxUs && wall_us >= 0 && wall_us < kMaxUs;
}

// Who follows a replay. Each may be empty.
struct Audience {
  ReplayLines events;
  InputWatcher watcher;
};

// A Replay runs one node again, and keeps for it what its host would keep.
class Replay {
 public:
  Replay(const proto::InputLogHeader& header, const Audience& audience)
      : tables_(header.salt()), audience_(audience), begin_{header.mono_us()} {}

  // Makes the node that the header describes.
  absl::Status Start(const proto::InputLogHeader& header, ReplayedNode* out) {
    RecordedNode::Start start;
    const std::optional<Rules> rules = FindRules(header.rules());
    if (!rules) {
      return absl::InvalidArgumentError("rules '" + header.rules() + "' are not known here");
    }
    start.rules = header.rules();
    start.seed = header.seed();
    auto options = ReadOptions(header.options());
    if (!options.ok()) return options.status();
    start.options = *std::move(options);
    out->program = header.program();
    out->rules = header.rules();
    out->begin = out->end = begin_;
    out->from_start = header.snapshot().empty();
    if (!out->from_start) return Restore(header, start.options, *rules);
    if (header.has_nodes_conf()) {
      auto conf = ParseNodesConf(header.nodes_conf());
      if (!conf.ok()) return conf.status();
      start.conf = *std::move(conf);
    }
    node_ = std::make_unique<RecordedNode>(start, header.salt(), &tables_, nullptr,
                                           NowOf(header.mono_us(), header.wall_us()), &effects_);
    if (HashEffects(effects_, names()) != header.effects()) Differ(0, "the start", out);
    Execute(begin_);
    return absl::OkStatus();
  }

  bool GoesOn(const ReplayedNode& out) const { return !out.difference || audience_.watcher; }

  // The replay differs unless the node is in the state of the snapshot that begins the next
  // segment.
  void Compare(const proto::InputLogHeader& header, ReplayedNode* out) {
    if (CanSnapshot(node_->node()) && Snapshot(node_->node()) == header.snapshot()) return;
    Differ(out->inputs, "the snapshot after it", out);
  }

  // Gives the node one input. The replay differs when its effects are not those that the log has.
  void Take(const proto::Input& input, ReplayedNode* out) {
    ++out->inputs;
    const Now now = NowOf(input.mono_us(), input.wall_us());
    if (input.kind() == proto::Input::DATA) return Apply(input, now);
    if (audience_.watcher) audience_.watcher(input, node_->node());
    Apply(input, now);
    out->end = now.mono;
    if (input.kind() == proto::Input::FRAME) ++out->messages;
    if (HashEffects(effects_, names()) != input.effects()) {
      Differ(out->inputs, proto::Input::Kind_Name(input.kind()), out);
    }
    if (GoesOn(*out)) Execute(now.mono);
  }

  std::string Name() const {
    const State& s = node_->node().state();
    return s.peers.name(s.myself).str();
  }

 private:
  struct Held {
    Ticket after;
    MessageRef message;
  };

  absl::Status Restore(const proto::InputLogHeader& header, const ClusterOptions& options,
                       const Rules& rules) {
    auto node = RestoreNode(BytesOf(header.snapshot()), options, rules, &tables_);
    if (node == nullptr) {
      return absl::InvalidArgumentError(
          "the snapshot with which the log begins is damaged, or another version's");
    }
    // All saves that were asked for before the snapshot count as done: a snapshot is taken only
    // while no message waits for a save.
    persisted_ = {node->state().tickets};
    node_ = std::make_unique<RecordedNode>(std::move(node), &tables_);
    return absl::OkStatus();
  }

  static Now NowOf(int64_t mono_us, int64_t wall_us) {
    return {Instant{mono_us}, WallTime{wall_us}};
  }
  const NameTable& names() const { return tables_.pool.names(); }

  void Apply(const proto::Input& in, Now now) {
    const LinkId link{in.link()};
    const LinkPeer peer{IpText::From(in.remote_ip()), IpText::From(in.local_ip())};
    switch (in.kind()) {
      case proto::Input::TICK:
        return node_->Tick(now, &effects_);
      case proto::Input::LINK_UP:
        return node_->OnLinkUp(now, link, peer, &effects_);
      case proto::Input::FRAME:
        return TakeFrame(in, now, link, peer);
      case proto::Input::BAD_BYTES:
        return node_->OnBadBytes(now, link, static_cast<FrameError>(in.code()), &effects_);
      case proto::Input::LINK_DOWN:
        return node_->OnLinkDown(now, link, static_cast<LinkError>(in.code()), &effects_);
      case proto::Input::QUEUE:
        return node_->OnQueue(now, link, in.number(), &effects_);
      case proto::Input::DATA:
        return node_->OnData(FactsOf(in.facts()));
      case proto::Input::SYNC_REQUEST:
        return node_->OnSyncRequest(now, {static_cast<int64_t>(in.number()), in.code() != 0},
                                    &effects_);
      case proto::Input::CONFIG: {
        const auto options = ReadOptions(in.options());
        if (options.ok()) node_->OnConfig(now, *options, &effects_);
        return;
      }
      case proto::Input::PERSISTED:
        node_->OnPersisted(now, Ticket{in.number()}, static_cast<PersistResult>(in.code()),
                           &effects_);
        std::erase_if(held_, [&](const Held& h) { return h.after <= Ticket{in.number()}; });
        persisted_ = in.code() == 0 ? Ticket{in.number()} : persisted_;
        return;
      case proto::Input::COMMAND: {
        ClusterCommand command;
        command.words.assign(in.words().begin(), in.words().end());
        command.ipv6_client = in.ipv6();
        command.from_primary = in.from_primary();
        command.only_checks = in.only_checks();
        if (!command.words.empty()) node_->OnCommand(now, command, KeysOf(in), &effects_);
        return;
      }
      case proto::Input::PUBLISH:
        if (in.words_size() != 2) return;
        return node_->OnPublish(now, in.number() != 0, in.words(0), in.words(1), &effects_);
      case proto::Input::END_BATCH:
        return node_->EndBatch(now, &effects_);
      default:
        return;
    }
  }

  void TakeFrame(const proto::Input& in, Now now, LinkId link, const LinkPeer& peer) {
    // The frame goes through the reader that hosts use, so that the decoder gets neither fewer nor
    // more bytes than the frame says that it has.
    ByteSpan bytes = BytesOf(in.frame());
    FrameReader reader;
    ByteSpan frame;
    const FrameError error = reader.Read(&bytes, &frame);
    if (error == FrameError::kNone && !frame.empty()) {
      node_->OnFrame(now, link, peer, frame, &effects_);
    }
  }

  // Keeps the messages that wait for a save, as a host does, and tells of the node's events. No
  // snapshot can be taken while there are such messages.
  void Execute(Instant at) {
    for (Effect& effect : effects_.list()) {
      if (auto* send = std::get_if<Send>(&effect); send != nullptr && send->after > persisted_) {
        held_.push_back({send->after, std::move(send->message)});
      } else if (std::holds_alternative<Emit>(effect) && audience_.events) {
        audience_.events(at - begin_, DescribeEffect(effect, names()));
      }
    }
    effects_.Clear();
  }

  void Differ(uint64_t number, const std::string& what, ReplayedNode* out) {
    if (out->difference) return;
    out->difference = number;
    out->difference_input = what;
    for (const Effect& effect : effects_.list()) {
      out->difference_effects.push_back(DescribeEffect(effect, names()));
    }
  }

  HostTables tables_;
  Effects effects_;
  std::vector<Held> held_;
  std::unique_ptr<RecordedNode> node_;
  Ticket persisted_;
  const Audience& audience_;
  Instant begin_;
};

}  // namespace

namespace {

// Takes the header from the front of *bytes. It is an error if they begin with none that this
// program reads.
absl::StatusOr<proto::InputLogHeader> TakeHeader(std::string_view* bytes) {
  proto::InputLogPart part;
  bool broken = false;
  if (!Next(bytes, &part, &broken) || !part.has_header() ||
      !ArePossible(part.header().mono_us(), part.header().wall_us(), Instant{})) {
    return absl::InvalidArgumentError("not an input log");
  }
  if (part.header().format() != kInputLogFormat) {
    return absl::InvalidArgumentError("a log of format " + std::to_string(part.header().format()) +
                                      ", this program reads " + std::to_string(kInputLogFormat));
  }
  return part.header();
}

// Gives the node the inputs in `bytes`, for as long as the replay goes on.
void TakeInputs(std::string_view bytes, Replay* replay, ReplayedNode* out) {
  proto::InputLogPart part;
  bool broken = false;
  while (replay->GoesOn(*out) && Next(&bytes, &part, &broken)) {
    const proto::Input& input = part.input();
    const bool timed = input.kind() != proto::Input::DATA;
    if (!part.has_input() || (timed && !ArePossible(input.mono_us(), input.wall_us(), out->end))) {
      broken = true;
      break;
    }
    replay->Take(input, out);
  }
  out->complete = !broken;
}

bool SameProcess(const proto::InputLogHeader& a, const proto::InputLogHeader& b) {
  return a.salt() == b.salt() && a.seed() == b.seed();
}

// Returns why `first` is not the segment before `second`, or nothing if it is.
std::string WhyApart(const proto::InputLogHeader& first, const proto::InputLogHeader& second) {
  if (!SameProcess(first, second)) return "it is another process's";
  if (first.segment() + 1 != second.segment()) return "it is not the one before this one";
  if (!second.continues()) return "inputs are missing between the two";
  return "";
}

absl::StatusOr<ReplayedNode> ReplayBoth(const proto::InputLogHeader& first, std::string_view inputs,
                                        const proto::InputLogHeader* second, std::string_view more,
                                        const Audience& audience) {
  ReplayedNode out;
  Replay replay(first, audience);
  if (absl::Status started = replay.Start(first, &out); !started.ok()) return started;
  TakeInputs(inputs, &replay, &out);
  if (second != nullptr) {
    replay.Compare(*second, &out);
    TakeInputs(more, &replay, &out);
  }
  out.name = replay.Name();
  return out;
}

absl::StatusOr<ReplayedNode> ReplayRing(std::string_view previous, std::string_view segment,
                                        const Audience& audience) {
  const auto header = TakeHeader(&segment);
  if (!header.ok()) return header.status();
  if (previous.empty()) return ReplayBoth(*header, segment, nullptr, {}, audience);
  const auto before = TakeHeader(&previous);
  if (before.ok() && SameProcess(*before, *header) && before->segment() == header->segment()) {
    // Both files are copies of one segment, made before and after it ended and was renamed. The
    // later copy has all of it.
    return ReplayBoth(*before, previous, nullptr, {}, audience);
  }
  const std::string why =
      before.ok() ? WhyApart(*before, *header) : std::string(before.status().message());
  if (why.empty()) return ReplayBoth(*before, previous, &*header, segment, audience);
  auto out = ReplayBoth(*header, segment, nullptr, {}, audience);
  if (out.ok()) out->unused_segment = why;
  return out;
}

}  // namespace

absl::StatusOr<ReplayedNode> ReplayNode(std::string_view previous, std::string_view segment,
                                        const ReplayLines& events) {
  return ReplayRing(previous, segment, {events, {}});
}

absl::StatusOr<ReplayedNode> WatchNode(std::string_view previous, std::string_view segment,
                                       const InputWatcher& watcher) {
  return ReplayRing(previous, segment, {{}, watcher});
}

}  // namespace gossamer
