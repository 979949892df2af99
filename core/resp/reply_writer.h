// ReplyWriter: appends replies in RESP2 or RESP3 to a buffer.
//
// A caller says what a value is; the writer falls back to the RESP2 form where the client speaks
// that. SOURCE: Valkey 9.1, networking.c addReplyNull() and its neighbours. Thread safety: none.
#ifndef GOSSAMER_CORE_RESP_REPLY_WRITER_H_
#define GOSSAMER_CORE_RESP_REPLY_WRITER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "core/resp/reply_buffer.h"

namespace gossamer {

class ReplyWriter {
 public:
  // `protocol`: 2 or 3. *out must outlive the writer.
  ReplyWriter(int protocol, std::string* out) : resp3_(protocol == 3), out_(out) {}

  // Lets the buffer grow by at most `bytes` from here. What does not fit is dropped with all that
  // follows it, and the caller has to discard the incomplete reply. Shared bytes do not count.
  void Limit(size_t bytes) { end_ = out_->size() + std::min(bytes, SIZE_MAX / 2); }
  bool overflowed() const { return end_ == 0; }

  void Simple(std::string_view text) { Line('+', text); }
  // `text` begins with its code, as "ERR syntax error". Line ends are dropped at its end, and
  // become blanks elsewhere.
  void Error(std::string_view text);
  void Integer(int64_t value);
  void Bulk(std::string_view bytes);
  // The same without a copy, see ReplyBuffer::Share. REQUIRES: WritesTo(buffer).
  void SharedBulk(std::string_view bytes, std::shared_ptr<const void> owner, ReplyBuffer* buffer);
  bool WritesTo(ReplyBuffer* buffer) const { return buffer != nullptr && out_ == &buffer->text(); }
  // Text for people: verbatim in RESP3.
  void Verbatim(std::string_view text);
  void Null();
  void NullArray();
  void Boolean(bool value);
  void Double(double value);
  // Digits of any number, with a sign in front.
  void BigNumber(std::string_view digits);
  // What follows: so many values, or pairs of a key and its value.
  void Array(size_t size) { Header('*', size); }
  void Set(size_t size) { Header(resp3_ ? '~' : '*', size); }
  void Map(size_t pairs) { Header(resp3_ ? '%' : '*', resp3_ ? pairs : 2 * pairs); }
  // Pairs that tell something about the reply behind them, and a message that answers nothing.
  // REQUIRES: the client speaks RESP3.
  void Attribute(size_t pairs) { Header('|', pairs); }
  void Push(size_t size) { Header('>', size); }
  // Bytes that another writer made.
  void Raw(std::string_view bytes) {
    if (Fits(bytes.size())) out_->append(bytes);
  }
  bool resp3() const { return resp3_; }

 private:
  bool Fits(size_t bytes) {
    if (out_->size() + bytes <= end_) return true;
    end_ = 0;
    return false;
  }
  void Line(char type, std::string_view text);
  void Header(char type, size_t size);

  bool resp3_;
  std::string* out_;
  size_t end_ = SIZE_MAX;  // the size that *out_ may reach; 0 after an overflow
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_RESP_REPLY_WRITER_H_
