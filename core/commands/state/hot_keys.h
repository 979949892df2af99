// HotKeys estimates which keys clients use most, from a sample of their accesses.
//
// Time is divided into windows, and the last complete one is reported. A window has a fixed number
// of counters, and a new key takes over the lowest one (the Space-Saving algorithm of Metwally,
// Agrawal and El Abbadi). DEVIATION: there are more counters than reported keys, and a key is not
// credited with the count that it took over, so that a rarely used key never looks hot.
// SOURCE: Valkey 9.2, hotkeys.c. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_HOT_KEYS_H_
#define GOSSAMER_CORE_COMMANDS_STATE_HOT_KEYS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/rng.h"
#include "core/base/time.h"

namespace gossamer {

// The hotkeys-* directives.
struct HotKeyOptions {
  int64_t most_keys = 0;  // that are reported; 0: nothing is counted
  int64_t sampled_percent = 1;
  int64_t window_s = 1;

  friend bool operator==(const HotKeyOptions&, const HotKeyOptions&) = default;
};

struct HotKey {
  uint32_t database = 0;
  std::string name;
  uint64_t accesses_per_s = 0;
};

class HotKeys {
 public:
  static constexpr size_t kCountersPerKey = 8;

  explicit HotKeys(uint64_t seed) : rng_(seed, "hot-keys") {}
  HotKeys(const HotKeys&) = delete;
  HotKeys& operator=(const HotKeys&) = delete;

  bool on() const { return options_.most_keys != 0; }
  // Other options begin a new window. The last complete one is still reported, unless they turn
  // the counting off.
  void Configure(const HotKeyOptions& options, Instant now);
  // Notes one access. REQUIRES: on().
  void Count(uint32_t database, std::string_view key, Instant now);
  // Returns the keys of the last complete window, the hottest first, until the next call.
  std::span<const HotKey> Report(Instant now);
  // Forgets the keys of one database, or all keys.
  void Forget(uint32_t database);
  void Reset(Instant now);

 private:
  using Name = std::pair<uint32_t, std::string>;
  struct Counter {
    uint64_t own = 0;        // samples of this key
    uint64_t inherited = 0;  // samples of the keys that had the counter before
    uint64_t serial = 0;     // orders counters of the same total
  };
  using Counters = std::map<Name, Counter>;
  using Rank = std::pair<uint64_t, uint64_t>;

  static Rank RankOf(const Counter& one) { return {one.own + one.inherited, one.serial}; }
  void BeginWindow(Instant at);
  void EndWindowIfDue(Instant now);

  HotKeyOptions options_;
  Rng rng_;
  Instant window_began_;
  Counters counters_;
  std::map<Rank, Counters::iterator> by_rank_;
  uint64_t last_serial_ = 0;
  std::vector<HotKey> reported_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_HOT_KEYS_H_
