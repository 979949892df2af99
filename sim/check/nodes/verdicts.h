// Verdicts collects the cases and violations of the invariants on the history of the mixed clients.
// Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_VERDICTS_H_
#define GOSSAMER_SIM_CHECK_NODES_VERDICTS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/base/time.h"
#include "core/base/utf8.h"
#include "sim/clients/client_result.h"

namespace gossamer::sim::traffic {

class Verdicts {
 public:
  // Counts a case, and returns `holds`.
  bool Judge(HistoryRule rule, bool holds) {
    ++of(rule).judged;
    return holds;
  }
  void Exempt(HistoryRule rule, Instant at, uint32_t node, std::string_view reason) {
    of(rule).Count(at, node, reason);
  }
  // `text` may quote binary values; they are escaped.
  void Report(HistoryRule rule, Instant at, uint32_t node, std::string_view text) {
    of(rule).Report(at, node, EscapeBytes(text));
  }
  const std::array<HistoryVerdict, kHistoryRules>& all() const { return all_; }

 private:
  HistoryVerdict& of(HistoryRule rule) { return all_[static_cast<size_t>(rule)]; }

  std::array<HistoryVerdict, kHistoryRules> all_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_VERDICTS_H_
