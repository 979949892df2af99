// A SlotCopier makes the commands that give another node the keys of some slots, and keep them in
// step while clients change them.
//
// It takes one slot after the other, each as it was when its turn came: a key that is about to
// change is written first. Changes are read from the replication log. Those of the current slot are
// held until it is fully copied, as a command may read any key of its slot. Those of earlier slots
// go at once, and those of later ones are not needed. So it holds the changes of one slot only,
// looks at no key of other slots, and runs alongside snapshots and other copiers.
//
// It is used between commands, on a primary. Thread safety: that of DataState.
#ifndef GOSSAMER_CORE_COMMANDS_TRANSFER_SLOT_COPIER_H_
#define GOSSAMER_CORE_COMMANDS_TRANSFER_SLOT_COPIER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "core/commands/state/data_state.h"
#include "core/commands/util/command_stream.h"
#include "core/persistence/command_writer.h"

namespace gossamer {

class SlotCopier final : private Keyspace::Observer {
 public:
  // `data` outlives the copier, which is of no use once the slots were flushed.
  SlotCopier(DataState* data, const SlotSet& slots);
  ~SlotCopier();
  SlotCopier(const SlotCopier&) = delete;
  SlotCopier& operator=(const SlotCopier&) = delete;

  // Appends to *out what has changed since the last call, and about `keys` more keys, fewer if they
  // are large, or a part of a very large one. An error is final.
  absl::Status Step(size_t keys, std::string* out);

  // All keys are written; only changes follow.
  bool whole() const { return left_.empty(); }
  // The position from which the log has to be kept.
  int64_t needed() const { return read_; }
  size_t held_bytes() const { return held_.waiting_bytes(); }
  // All that it keeps: the held changes, output for the next Step, and names of early keys.
  size_t memory_bytes() const { return held_bytes() + ready_.waiting_bytes() + early_bytes_; }
  // Returns how many of the bytes since the last call were keys, and not changes.
  size_t TakeKeyBytes() { return std::exchange(key_bytes_, 0); }

 private:
  void BeforeChange(DatabaseId database, const Entry& entry) override;
  void OnChange(DatabaseId database, std::string_view key) override { TakeEarly(database, key); }
  void OnChangeOfAll() override {}

  // Returns whether the scan of the current slot has yet to reach the key.
  bool IsAhead(DatabaseId database, std::string_view key) const;
  // Makes the scan skip a key. Returns whether the scan would have written it.
  bool TakeEarly(DatabaseId database, std::string_view key);
  void Write(DatabaseId database, const Entry& entry);
  absl::Status ReadLog();
  void OnLogged(std::span<const std::string_view> words, std::string_view bytes);
  // Continues the scan of the current slot. Returns the number of keys visited.
  size_t Walk(size_t keys);
  void StepLargeValue();
  bool walked() const { return database_.value == data_.keys.databases(); }
  void FinishSlot(std::string* out);

  DataState& data_;
  std::vector<Slot> left_;  // remaining slots; the last is being copied
  SlotSet done_;
  DatabaseId database_;
  uint64_t position_ = 0;
  // Keys that the scan skips, by database and name.
  std::set<std::pair<uint32_t, std::string>> early_;
  // The frozen values of the current slot that are not written completely.
  std::deque<std::pair<DatabaseId, std::unique_ptr<ValueEncoder>>> large_;
  CommandWriter ready_;
  CommandWriter held_;
  size_t key_bytes_ = 0;

  int64_t read_;
  DatabaseId logged_database_;
  CommandStream logged_;
  std::vector<FoundKey> found_;  // scratch
  size_t early_bytes_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_TRANSFER_SLOT_COPIER_H_
