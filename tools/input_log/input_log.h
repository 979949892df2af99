// An InputLog writes what a running ClusterNode is told, so that replay-node can run it again.
//
// It is a ring of two segments. FILE is written; when it has half of the bytes that are allowed it
// becomes FILE.1, the one before is gone, and a new FILE begins with a snapshot of the node
// (core/cluster/snapshot.h). So the last half of the bytes at least can be replayed. The files
// together hold the limit, two snapshots and what one turn adds; never more than twice the limit
// and two snapshots. A segment that cannot end, because a message waits for a disk that does not
// answer, is cut off at the limit; the next one says that something is missing.
//
// Who takes the log out of a running server copies FILE first, then FILE.1: whatever happens in
// between, each copy begins with a header, and what a copy of FILE lacks at its end is in FILE.1.
// Everything up to the last 100 ms is in the files at any time. Thread safety: none.
#ifndef GOSSAMER_TOOLS_INPUT_LOG_INPUT_LOG_H_
#define GOSSAMER_TOOLS_INPUT_LOG_INPUT_LOG_H_

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/cluster/cluster_node.h"
#include "core/cluster/settings/options.h"
#include "tools/input_log/input_log.pb.h"

namespace gossamer {

inline constexpr uint32_t kInputLogFormat = 2;

void WriteOptions(const ClusterOptions& options, proto::InputOptions* out);
// An option that this program does not know, or a value that it does not take, is an error.
absl::StatusOr<ClusterOptions> ReadOptions(const proto::InputOptions& in);

// Returns where the segment before that of the log `path` is.
std::string PreviousSegment(const std::string& path);

class InputLog {
 public:
  explicit InputLog(uint64_t most_bytes) : most_bytes_(most_bytes) {}
  ~InputLog();
  InputLog(const InputLog&) = delete;
  InputLog& operator=(const InputLog&) = delete;

  // Begins FILE. The last segment of an earlier process becomes FILE.1, as it tells of that one's
  // end.
  absl::Status Open(const std::string& path);
  // Begins the next segment. Its number and whether it continues the one before are filled in.
  void BeginSegment(proto::InputLogHeader header);
  void Write(const proto::Input& input);
  // Makes everything written so far survive the end of the process.
  void Flush();
  // Says whether the segment has its share of inputs, so that another begins as soon as a snapshot
  // can be taken.
  bool WantsSegment() const { return !failed_ && segments_ > 0 && written_ >= most_bytes_ / 2; }
  // Says whether inputs are not written, as the segment was cut off or the disk failed.
  bool full() const { return file_ == nullptr || cut_; }

 private:
  void Put(const proto::InputLogPart& part);
  void Close();
  // Ends the log, as the disk failed: there is no further segment.
  void Fail();

  std::string path_;
  std::FILE* file_ = nullptr;
  uint64_t most_bytes_;
  uint64_t written_ = 0;  // in this segment, without its header
  uint64_t segments_ = 0;
  bool cut_ = false;
  bool failed_ = false;
};

// A RecordedNode is a ClusterNode whose inputs are written to a log, if there is one. It passes
// every call on. REQUIRES of the host: *out is empty at each call.
class RecordedNode {
 public:
  struct Start {
    ClusterOptions options;
    std::string rules;  // a name that FindRules knows
    std::optional<NodesConf> conf;
    uint64_t seed = 0;
    std::string program;  // for the log's header
  };

  // `tables` has `salt`; both and `log`, which may be null, outlive the node.
  RecordedNode(const Start& start, uint64_t salt, HostTables* tables, InputLog* log, Now now,
               Effects* out);
  // Takes a node that exists, for a replay; nothing is recorded.
  RecordedNode(std::unique_ptr<ClusterNode> node, HostTables* tables);

  ClusterNode& node() { return *node_; }
  const ClusterNode& node() const { return *node_; }

  void Tick(Now now, Effects* out);
  void OnLinkUp(Now now, LinkId link, const LinkPeer& peer, Effects* out);
  // Takes a whole frame: a message, or one that the codec refuses.
  void OnFrame(Now now, LinkId link, const LinkPeer& peer, ByteSpan frame, Effects* out);
  void OnBadBytes(Now now, LinkId link, FrameError error, Effects* out);
  void OnLinkDown(Now now, LinkId link, LinkError error, Effects* out);
  void OnQueue(Now now, LinkId link, uint64_t bytes, Effects* out);
  void OnData(const DataFacts& facts);
  void OnSyncRequest(Now now, const SyncRequest& request, Effects* out);
  void OnConfig(Now now, const ClusterOptions& options, Effects* out);
  void OnPersisted(Now now, Ticket ticket, PersistResult result, Effects* out);
  CommandReply OnCommand(Now now, const ClusterCommand& command, const std::vector<SlotKeys>& keys,
                         Effects* out);
  void OnPublish(Now now, bool sharded, std::string_view channel, std::string_view message,
                 Effects* out);
  void EndBatch(Now now, Effects* out);

 private:
  // Begins a segment if one is due; it is called before the node is told. Returns an input to fill
  // and to hand to Finish, or null when nobody records.
  proto::Input* Begin(proto::Input::Kind kind, Now now);
  void Finish(const Effects& out);
  void BeginSegment(Now now);

  HostTables* tables_;
  InputLog* log_;
  proto::InputLogHeader header_;  // of the process: what every segment's has alike
  proto::Input input_;
  std::optional<DataFacts> told_;
  std::unique_ptr<ClusterNode> node_;
};

}  // namespace gossamer

#endif  // GOSSAMER_TOOLS_INPUT_LOG_INPUT_LOG_H_
