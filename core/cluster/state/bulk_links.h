// BulkLinks: the outbound links of peers that are in bulk (state/bulk_connects.h), one bit each.
//
// A cron opens hundreds of them at once and all are refused soon after, so neither step touches the
// peers' rows. Thread safety: none.
#ifndef GOSSAMER_CORE_CLUSTER_STATE_BULK_LINKS_H_
#define GOSSAMER_CORE_CLUSTER_STATE_BULK_LINKS_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/base/ids.h"

namespace gossamer {

class BulkLinks {
 public:
  // Makes room for keys below `rows`. All other functions require that for their keys.
  void Reserve(size_t rows) {
    if (rows > words_.size() * kBits) words_.resize((rows + kBits - 1) / kBits);
  }
  // True until the first Reserve.
  bool unused() const { return words_.empty(); }

  // Says whether the current round has connected to the peer, and whether that link is still open.
  bool tried(NodeKey key) const { return (words_[key.value / kBits].tried & BitOf(key)) != 0; }
  bool open(NodeKey key) const { return (words_[key.value / kBits].open & BitOf(key)) != 0; }
  // False if no link is open.
  bool may_be_open() const { return may_be_open_; }
  // Calls visit(NodeKey) for each open link, by rising key.
  template <class Visit>
  void ForEachOpen(Visit visit) const {
    for (size_t i = 0; i < words_.size(); ++i) ForEachBit(i, words_[i].open, visit);
  }

  // Begins a round with links to the peers whose bits are set in `keys`. Calls dropped(NodeKey) for
  // each other peer that the last round had tried.
  template <class Visit>
  void BeginRound(std::span<const uint64_t> keys, Visit dropped) {
    may_be_open_ = false;
    for (size_t i = 0; i < words_.size(); ++i) {
      ForEachBit(i, words_[i].tried & ~keys[i], dropped);
      words_[i] = {keys[i], keys[i]};
      may_be_open_ = may_be_open_ || keys[i] != 0;
    }
  }
  void Open(NodeKey key) {
    words_[key.value / kBits].tried |= BitOf(key);
    words_[key.value / kBits].open |= BitOf(key);
    may_be_open_ = true;
  }
  void Close(NodeKey key) { words_[key.value / kBits].open &= ~BitOf(key); }
  void CloseAll() {
    for (Word& word : words_) word.open = 0;
    may_be_open_ = false;
  }
  void Forget(NodeKey key) {
    Close(key);
    words_[key.value / kBits].tried &= ~BitOf(key);
  }

  size_t memory_bytes() const { return words_.capacity() * sizeof(Word); }

 private:
  static constexpr size_t kBits = 64;
  struct Word {
    uint64_t tried = 0;
    uint64_t open = 0;
  };

  static uint64_t BitOf(NodeKey key) { return uint64_t{1} << (key.value % kBits); }
  template <class Visit>
  static void ForEachBit(size_t word, uint64_t bits, Visit& visit) {
    for (; bits != 0; bits &= bits - 1) {
      const size_t row = word * kBits + static_cast<size_t>(std::countr_zero(bits));
      visit(NodeKey{static_cast<uint16_t>(row)});
    }
  }

  std::vector<Word> words_;
  bool may_be_open_ = false;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_STATE_BULK_LINKS_H_
