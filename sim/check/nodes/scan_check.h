// A ScanCheck judges `complete_scan` for one iteration with SCAN. Its owner knows which keys have
// existed throughout. Thread safety: none.
#ifndef GOSSAMER_SIM_CHECK_NODES_SCAN_CHECK_H_
#define GOSSAMER_SIM_CHECK_NODES_SCAN_CHECK_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "core/base/integer_text.h"
#include "sim/check/common/verdict.h"
#include "sim/clients/traffic/history.h"
#include "sim/clients/traffic/values.h"

namespace gossamer::sim::traffic {

class ScanCheck {
 public:
  // Returns whether the call has ended the iteration. REQUIRES: its reply has two items.
  bool AddReply(const Operation& call, Verdicts* verdicts) {
    for (const resp::Reply& item : call.reply->items[1].items) {
      if (const std::optional<uint32_t> key = KeyNumber(item.text)) returned_.insert(*key);
    }
    const std::string& cursor = call.reply->items[0].text;
    // Many clients keep the cursor in a double.
    if (ParseInteger(cursor).value_or(INT64_MAX) >= int64_t{1} << 53)
      Report(call, "a cursor does not fit in 53 bits", "returned " + cursor, verdicts);
    return cursor == "0";
  }

  // The key has existed throughout the iteration, which the call `last` has ended.
  void Expect(uint32_t key, const Operation& last, Verdicts* verdicts) const {
    if (verdicts->Judge(Invariant::kCompleteScan, returned_.contains(key))) return;
    Report(last, "a scan has missed a key",
           "ended it without " + KeyName(key) + ", which existed throughout", verdicts);
  }

 private:
  static void Report(const Operation& call, const std::string& what, const std::string& details,
                     Verdicts* verdicts) {
    verdicts->Report(Invariant::kCompleteScan, call.answered_at, call.node,
                     what + "; " + call.Text() + " " + details);
  }

  std::set<uint32_t> returned_;
};

}  // namespace gossamer::sim::traffic

#endif  // GOSSAMER_SIM_CHECK_NODES_SCAN_CHECK_H_
