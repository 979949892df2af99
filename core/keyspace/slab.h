// The Slab allocates entries: small ones from pages by size, large ones from the heap.
//
// A class for each multiple of 8 bytes wastes less than a general allocator does, which has steps
// of 16 and a header of 8. Pages come from chunks that grow up to 2 MiB. An empty page serves any
// class again, and the host can return it to the operating system (ReleasePages). Errors: running
// out of memory aborts, as everywhere. Thread safety: none.
#ifndef GOSSAMER_CORE_KEYSPACE_SLAB_H_
#define GOSSAMER_CORE_KEYSPACE_SLAB_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "absl/functional/function_ref.h"

namespace gossamer {

// Says whether a page has enough free cells for defragmentation to empty it.
constexpr bool IsPartlyUsed(size_t used_cells, size_t cells) {
  return used_cells * 16 <= cells * 15;
}

class Slab {
 public:
  static constexpr size_t kMaxSmall = 512;
  // Smaller allocations are cheaper to copy than to share.
  static constexpr size_t kLeastShared = size_t{16} << 10;

  Slab() = default;
  ~Slab();
  Slab(const Slab&) = delete;
  Slab& operator=(const Slab&) = delete;

  // Returns how many bytes an allocation of `bytes` really takes. Allocations of one such size can
  // hold one another's contents, so that a value that grows moves seldom.
  static size_t RoomFor(size_t bytes);

  // Returns memory that is aligned to 8 bytes.
  void* Allocate(size_t bytes);
  // `bytes` is what Allocate was given, or any size with the same room.
  void Free(void* memory, size_t bytes);
  // Moves the allocation to one of another size. The first bytes stay, as many as both have.
  // What it returns is not shared.
  void* Resize(void* memory, size_t old_bytes, size_t new_bytes);

  // Returns an owner of an allocation of kLeastShared or more, which keeps its bytes as they are
  // even after Free or Resize. Any thread may read them and drop the owner. None may change them
  // from now on.
  std::shared_ptr<const void> Share(const void* memory);
  bool IsShared(const void* memory, size_t bytes) const {
    return bytes >= kLeastShared && shared_.contains(memory);
  }

  // These account for memory that belongs to slab objects but is allocated elsewhere.
  void Count(size_t bytes) { allocated_bytes_ += bytes; }
  void Uncount(size_t bytes) { allocated_bytes_ -= bytes; }

  // Returns how many bytes are allocated, with what rounding adds.
  size_t allocated_bytes() const { return allocated_bytes_; }
  // Returns how many bytes are held for small allocations, used or not.
  size_t page_bytes() const { return page_bytes_ - released_bytes(); }
  // Return the size of the empty pages that ReleasePages has passed on, and of the others.
  size_t released_bytes() const { return released_.size() * kPageBytes; }
  size_t empty_bytes() const { return empty_.size() * kPageBytes; }
  // Returns the size of the free cells in pages that are in use.
  size_t fragmented_bytes() const { return cell_bytes_ - small_bytes_; }
  // Says whether a small allocation is in a partly used page other than the one that is filled
  // next. Moving all such allocations once leaves pages that are empty or nearly full.
  bool IsWorthMoving(const void* memory, size_t bytes) const;

  // Passes up to a megabyte of empty pages to `release`, which may discard their contents; the
  // addresses have to stay usable. A reserve is kept for the next allocations unless `all` is set.
  // Returns whether more pages can be released.
  bool ReleasePages(bool all, absl::FunctionRef<void(std::span<char>)> release);

 private:
  static constexpr size_t kPageBytes = 4096;
  static constexpr size_t kMaxChunkBytes = size_t{2} << 20;
  static constexpr size_t kFirstChunkBytes = size_t{16} << 10;

  // The beginning of a page. Free cells form a list; those never used begin at `fresh`.
  struct Page {
    Page* next;
    Page* previous;
    void* free;
    uint32_t fresh;
    uint16_t used;
    uint16_t room;
  };

  static Page* PageOf(const void* memory);
  Page* TakePage();
  void Open(size_t size_class);
  void Link(Page* page, size_t size_class);
  void Unlink(Page* page, size_t size_class);
  void ReleaseChunks();

  std::array<Page*, kMaxSmall / 8 + 1> open_{};  // pages with a free cell, by class
  std::vector<Page*> empty_;
  std::vector<Page*> released_;
  std::vector<void*> chunks_;
  // lint: allow(pointer-key) it is for look-ups only; nothing goes through it in order
  std::map<const void*, std::shared_ptr<const void>> shared_;
  char* chunk_at_ = nullptr;
  char* chunk_end_ = nullptr;
  size_t small_bytes_ = 0;
  size_t cell_bytes_ = 0;  // of the pages that are in use
  size_t allocated_bytes_ = 0;
  size_t page_bytes_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_SLAB_H_
