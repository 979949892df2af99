// ReplyValues is a cursor over the scalar values of nested replies, in any form that valkey-cli
// prints: numbered, RESP3 maps, raw, CSV or JSON.
//
// Nesting is dropped, because the raw form has none and pastes often lose their indentation. Thread
// safety: none. Errors: none; other text becomes values that fit no reply.
#ifndef GOSSAMER_SIM_INVENTORY_SAVED_REPLY_VALUES_H_
#define GOSSAMER_SIM_INVENTORY_SAVED_REPLY_VALUES_H_

#include <cstddef>
#include <deque>
#include <string_view>

#include "sim/inventory/saved/paste.h"

namespace gossamer::sim::saved {

class ReplyValues {
 public:
  // `lines` must outlive the cursor.
  explicit ReplyValues(const Lines& lines) : lines_(lines) {}

  bool AtEnd() { return !Fill(0); }
  // Returns kNoValue beyond the end and for a line of other text, and an empty text for nil.
  std::string_view Peek(size_t ahead = 0) { return Fill(ahead) ? values_[ahead].text : kNoValue; }
  std::string_view Take();
  // Returns the line number of the next value, or 0 at the end.
  size_t Line() { return Fill(0) ? values_[0].line : 0; }

  static constexpr std::string_view kNoValue = "\n";

 private:
  struct Value {
    size_t line = 0;
    std::string_view text;
  };

  bool Fill(size_t ahead);

  const Lines& lines_;
  size_t next_line_ = 0;
  std::deque<Value> values_;
};

}  // namespace gossamer::sim::saved

#endif  // GOSSAMER_SIM_INVENTORY_SAVED_REPLY_VALUES_H_
