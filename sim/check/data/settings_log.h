// A SettingsLog has the settings that each node really ran with: those of its configuration file at
// each start, and the changes that it accepted. Everything is added in the order of time.
// Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_DATA_SETTINGS_LOG_H_
#define GOSSAMER_SIM_CHECK_DATA_SETTINGS_LOG_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/base/time.h"
#include "sim/scenario/types/node_settings.h"

namespace gossamer::sim::judge {

class SettingsLog {
 public:
  struct Period {
    Instant from;
    bool is_start = false;  // the values are those of the file
    std::shared_ptr<const NodeSettings> values;
  };
  using Predicate = absl::FunctionRef<bool(const NodeSettings&)>;

  SettingsLog() = default;
  // `files` are by node. Each node runs with its own from the beginning.
  explicit SettingsLog(const std::vector<Directives>& files);

  void EditFile(uint32_t node, const Directives& changes);
  // These are CONFIG SET and a new process. No host keeps the file of a CONFIG REWRITE.
  void Set(Instant at, uint32_t node, const Directives& changes);
  void Start(Instant at, uint32_t node);

  const NodeSettings& At(uint32_t node, Instant at) const {
    return *Between(node, at, at).back().values;
  }
  // Returns the periods that overlap that time. There is at least one.
  std::span<const Period> Between(uint32_t node, Instant from, Instant to) const;
  // Returns the settings of the first start from `at` on or, without one, those of the file.
  const NodeSettings& AtNextStart(uint32_t node, Instant at) const;
  bool Always(uint32_t node, Instant from, Instant to, Predicate holds) const;
  // These two look at all settings that any node has been given.
  bool Ever(Predicate holds) const;
  void ForEach(absl::FunctionRef<void(const NodeSettings&)> visit) const;

 private:
  struct Node {
    Directives file;
    Directives running;
    std::shared_ptr<const NodeSettings> file_values;
    std::vector<Period> periods;
  };

  // Applies `changes` to *directives, and returns their values.
  std::shared_ptr<const NodeSettings> Change(const Directives& changes, Directives* directives);

  std::vector<Node> nodes_;
  // Most nodes have the same directives, which are parsed once.
  std::map<Directives, std::shared_ptr<const NodeSettings>> parsed_;
};

}  // namespace gossamer::sim::judge

#endif  // GOSSAMER_SIM_CHECK_DATA_SETTINGS_LOG_H_
