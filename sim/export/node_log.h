// NodeLog writes a log per node in the format of Valkey's, in the words of gossamer-server's log:
//
//   7:S 01 Jan 2026 00:00:15.712 * Election won in epoch 4 with 2 votes
//
// The number before the role (M, S) tells the processes of one node apart; no two nodes share one.
// Times are virtual, from kWallEpoch on, and take no notice of a node's own clock. Lines that a
// dead process could not have written say so: they begin with "(simulator)". Thread safety: none.
#ifndef GOSSAMER_SIM_EXPORT_NODE_LOG_H_
#define GOSSAMER_SIM_EXPORT_NODE_LOG_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/model/common/observer.h"
#include "sim/model/world.h"
#include "sim/report/common/output_filter.h"

namespace gossamer::sim {

class NodeLog : public Observer {
 public:
  // Takes whole lines for the end of a node's log. The first call for each node is that of its
  // start, with an empty text.
  using Append = std::function<void(NodeIndex node, std::string_view text)>;

  // The same for a copy of the application, without a call at its start.
  using AppendOutput = std::function<void(uint32_t copy, std::string_view text)>;

  // Takes a file that the application has written. Its path begins with "app-0.files/".
  using KeepFile = std::function<void(const std::string& path, std::string_view bytes)>;
  static constexpr char kFilesSuffix[] = ".files";

  NodeLog(OutputFilter filter, Append append, AppendOutput append_output = nullptr);

  void set_keep_file(KeepFile keep_file) { keep_file_ = std::move(keep_file); }

  void OnStart(const World& world) override;
  void OnEvent(Instant at, NodeIndex node, const Event& event) override;
  void OnProcess(Instant at, NodeIndex node, ProcessChange change) override;
  void OnRestart(Instant at, NodeIndex node, bool with_disk) override;
  bool WatchesServerLog() const override { return !filter_.some_events(); }
  void OnServerLog(Instant at, NodeIndex node, bool warning, std::string_view line) override;
  void OnApplicationOutput(Instant at, uint32_t copy, std::string_view line) override;
  void OnApplicationFile(uint32_t copy, const std::string& name, std::string_view bytes) override;
  void OnEnd(Instant at) override;

 private:
  struct Node {
    uint32_t starts = 1;
    char role = 'M';
    std::string text;  // not handed over yet
  };

  void Say(Instant at, NodeIndex node, char level, std::string_view text);
  void HandOver(NodeIndex node);
  // Says whether the lines of real programs take the place of events.
  bool shows_programs() const;
  // Returns the node's id, and which one it is: "0a1b2c... (node 3)".
  std::string Name(NodeKey key) const;
  std::string Introduction(NodeIndex node) const;

  OutputFilter filter_;
  Append append_;
  AppendOutput append_output_;
  std::vector<std::string> output_;  // by copy; not handed over yet
  const World* world_ = nullptr;
  std::vector<Node> nodes_;
  KeepFile keep_file_;
  bool has_ended_ = false;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_EXPORT_NODE_LOG_H_
