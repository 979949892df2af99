// A ReplyBuffer holds a client's unsent output: its own text, interleaved with large values that
// are sent without copying. Thread safety: none.
#ifndef GOSSAMER_CORE_RESP_REPLY_BUFFER_H_
#define GOSSAMER_CORE_RESP_REPLY_BUFFER_H_

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

class ReplyBuffer {
 public:
  // What one call of Share has appended.
  struct Block {
    std::shared_ptr<const void> owner;
    size_t bytes = 0;
  };

  // Replies are appended to it.
  std::string& text() { return text_; }
  // Appends bytes that stay as they are for as long as `owner` is held. REQUIRES: there are some.
  void Share(std::string_view bytes, std::shared_ptr<const void> owner);

  size_t size() const { return text_.size() - text_at_ + shared_bytes_; }
  bool empty() const { return size() == 0; }
  size_t shared_bytes() const { return shared_bytes_; }

  // Returns the first pieces, as many as fit into `room`.
  std::span<std::string_view> Front(std::span<std::string_view> room) const;
  // Drops the first bytes. REQUIRES: bytes <= size().
  void Consume(size_t bytes);
  // Takes back what was appended since text() had this size. REQUIRES: none of it was consumed.
  void Truncate(size_t text_bytes);

  // For an account of shared memory: returns each unconsumed block once, in order.
  std::optional<Block> CountNextBlock();
  // How many of the blocks that it has returned are still here.
  size_t counted_blocks() const { return counted_to_ - std::min(counted_to_, shared_at_); }

 private:
  struct Shared {
    size_t text_at;  // the offset in text_ where it is inserted
    std::string_view bytes;
    std::shared_ptr<const void> owner;
    size_t whole_bytes;  // including those that are consumed
  };

  // Returns where the text ends that stands before shared_[index].
  size_t TextEnd(size_t index) const {
    return index < shared_.size() ? shared_[index].text_at : text_.size();
  }

  std::string text_;
  size_t text_at_ = 0;
  std::vector<Shared> shared_;
  size_t shared_at_ = 0;
  size_t shared_bytes_ = 0;
  size_t counted_to_ = 0;  // an index into shared_
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_RESP_REPLY_BUFFER_H_
