#include "core/keyspace/slab.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstring>
#include <vector>

#include "core/base/rng.h"

namespace gossamer {
namespace {

struct Cell {
  char* memory;
  size_t bytes;
  char mark;
};

TEST(Slab, AllocationsDoNotOverlap) {
  Slab slab;
  Rng rng(1);
  std::vector<Cell> cells;
  for (int step = 0; step < 60000; ++step) {
    const size_t bytes = 8 + rng.Below(rng.Chance(1, 10) ? 5000 : 300);
    if (cells.empty() || rng.Chance(3, 5)) {
      const Cell cell{static_cast<char*>(slab.Allocate(bytes)), bytes, static_cast<char>(step)};
      ASSERT_EQ(reinterpret_cast<uintptr_t>(cell.memory) % 8, 0u);
      std::memset(cell.memory, cell.mark, bytes);
      cells.push_back(cell);
      continue;
    }
    Cell& cell = cells[rng.Below(cells.size())];
    ASSERT_EQ(std::count(cell.memory, cell.memory + cell.bytes, cell.mark),
              static_cast<ptrdiff_t>(cell.bytes));
    if (rng.Chance(1, 2)) {
      cell.memory = static_cast<char*>(slab.Resize(cell.memory, cell.bytes, bytes));
      std::memset(cell.memory, cell.mark, bytes);
      cell.bytes = bytes;
    } else {
      slab.Free(cell.memory, cell.bytes);
      cell = cells.back();
      cells.pop_back();
    }
  }
  for (const Cell& cell : cells) slab.Free(cell.memory, cell.bytes);
  EXPECT_EQ(slab.allocated_bytes(), 0u);
}

TEST(Slab, ResizeKeepsTheBeginning) {
  Slab slab;
  auto* memory = static_cast<char*>(slab.Allocate(16));
  std::memcpy(memory, "0123456789abcdef", 16);
  size_t bytes = 16;
  for (const size_t next : {17, 512, 513, 100000, 600, 40, 16}) {
    memory = static_cast<char*>(slab.Resize(memory, bytes, next));
    bytes = next;
    EXPECT_EQ(std::string_view(memory, 16), "0123456789abcdef") << next;
  }
  slab.Free(memory, bytes);
}

TEST(Slab, WastesLittle) {
  for (size_t bytes = 8; bytes < 100000; bytes += 7) {
    const size_t room = Slab::RoomFor(bytes);
    EXPECT_GE(room, bytes);
    EXPECT_LE(room, bytes + std::max<size_t>(bytes / 4, 16));
    EXPECT_EQ(Slab::RoomFor(room), room);
  }
}

TEST(Slab, ReleasesUnusedMemory) {
  Slab slab;
  std::vector<void*> cells;
  for (int i = 0; i < 100000; ++i) cells.push_back(slab.Allocate(88));
  const size_t held = slab.page_bytes();
  EXPECT_LT(held, size_t{100000} * 88 * 11 / 10 + (size_t{2} << 20));
  for (void* cell : cells) slab.Free(cell, 88);
  EXPECT_EQ(slab.page_bytes(), 0u);
}

TEST(Slab, ReleasesEmptyPagesAndUsesThemAgain) {
  Slab slab;
  std::vector<void*> cells(100000);
  for (void*& cell : cells) cell = std::memset(slab.Allocate(88), 1, 88);
  const size_t held = slab.page_bytes();
  for (size_t i = 1; i < cells.size(); ++i) slab.Free(cells[i], 88);
  size_t released = 0;
  const auto release = [&released](std::span<char> pages) {
    std::ranges::fill(pages, 0);
    released += pages.size();
  };
  while (slab.ReleasePages(/*all=*/false, release)) {
  }
  EXPECT_GT(released, size_t{100000} * 88 - (size_t{2} << 20));
  EXPECT_EQ(slab.page_bytes(), held - released);
  EXPECT_EQ(*static_cast<char*>(cells[0]), 1);
  for (size_t i = 1; i < cells.size(); ++i) slab.Allocate(88);
  EXPECT_EQ(slab.page_bytes(), held);
}

}  // namespace
}  // namespace gossamer
