// A WriteRecorder fills a WriteLog from the nodes' ends of an application's connections.
//
// Before a write reaches a key in another tenure than its last one, it reads the key there, since
// the write may hide what was lost. Neither that nor the final read changes a node. Bytes are never
// trusted. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_APP_DATA_WRITE_RECORDER_H_
#define GOSSAMER_SIM_CHECK_APP_DATA_WRITE_RECORDER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/commands/table/command_table.h"
#include "sim/check/app/data/write_log.h"
#include "sim/check/data/run_log.h"
#include "sim/node/byte_streams.h"

namespace gossamer::sim::app {

class WriteRecorder {
 public:
  // Later commands are counted, but not kept for a replay.
  static constexpr size_t kMaxCommandBytes = size_t{1} << 30;

  // The pointers outlive it, and its taps are not called after its destruction.
  WriteRecorder(const ByteStreams* streams, const judge::RunLog* run, ReadKeys read_keys,
                bool is_of_group);

  std::unique_ptr<NodeEndTap> NewTap(uint32_t node);
  // Reads the keys that have no final reading yet. `owners` are by slot. Returns whether nothing is
  // left that a later call could read.
  bool ReadFinalValues(const std::vector<uint32_t>& owners);
  const WriteLog& log() const { return log_; }

 private:
  class Tap;

  struct KeyState {
    std::optional<Tenure> holder;  // of its last reading, or its first write
    Slot slot = 0;
    uint8_t final_reads_left = 5;  // a real program cannot be asked at every moment
  };

  Instant now() const { return streams_.scheduler().now(); }
  const Servers& servers() const { return streams_.servers(); }
  Tenure TenureOf(uint32_t node) const { return {node, run_.status()[node].changed_at}; }
  // Returns the node's view of the slots, or null unless it serves as a primary.
  const State* ServingState(uint32_t node) const;
  // Returns the number of a key for which a write has arrived at the node.
  uint32_t Prepare(uint32_t node, DatabaseKey key);
  // Returns the keys whose slots the node owns.
  std::vector<uint32_t> KeysOf(uint32_t node) const;
  void Read(uint32_t node, const std::vector<uint32_t>& keys, bool is_final);

  const ByteStreams& streams_;
  const judge::RunLog& run_;
  const ReadKeys read_keys_;
  const class CommandTable table_{{}};
  WriteLog log_;
  std::vector<KeyState> keys_;  // like WriteLog::keys
  // The slots of which a tenure has read all keys.
  std::map<Tenure, SlotSet> swept_;
  std::vector<std::vector<uint32_t>> keys_by_slot_ = std::vector<std::vector<uint32_t>>(kSlots);
  uint64_t last_order_ = 0;
  size_t command_bytes_ = 0;
};

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_DATA_WRITE_RECORDER_H_
