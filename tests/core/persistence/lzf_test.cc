#include "core/persistence/lzf.h"

#include <gtest/gtest.h>

#include "core/base/crc64.h"
#include "core/base/rng.h"

namespace gossamer {
namespace {

TEST(Lzf, ExpandsToWhatWasCompressed) {
  Rng rng(1);
  size_t shorter = 0;
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    const size_t size = rng.Below(20000);
    const uint64_t letters = 1 + rng.Below(round % 3 == 0 ? 256 : 3);
    while (text.size() < size) {
      const bool again = !text.empty() && rng.Chance(1, 4);
      if (again) {
        const size_t from = rng.Below(text.size());
        text += text.substr(from, rng.Below(400));
      } else {
        text.push_back(static_cast<char>(rng.Below(letters)));
      }
    }
    std::string packed = "before";
    if (!LzfCompress(text, text.size(), &packed)) {
      EXPECT_EQ(packed, "before");
      continue;
    }
    ++shorter;
    std::string expanded = "also";
    ASSERT_TRUE(LzfExpand(std::string_view(packed).substr(6), text.size(), &expanded));
    ASSERT_EQ(expanded.substr(4), text);
  }
  EXPECT_GT(shorter, 1000u);
}

TEST(Lzf, RejectsMalformedInput) {
  std::string out;
  EXPECT_FALSE(LzfExpand(std::string("\x05xx", 3), 6, &out));    // fewer literals than it says
  EXPECT_FALSE(LzfExpand(std::string("\x20\x00", 2), 3, &out));  // from before the beginning
  EXPECT_FALSE(LzfExpand(std::string("\x00x\xe0", 3), 9, &out));
  EXPECT_FALSE(LzfExpand(std::string("\x00x", 2), 2, &out));
  EXPECT_FALSE(LzfExpand(std::string("\x01xy", 3), 1, &out));
  EXPECT_TRUE(out.empty());
  // "x", then eight more of it.
  EXPECT_TRUE(LzfExpand(std::string("\x00x\xc0\x00", 4), 9, &out));
  EXPECT_EQ(out, "xxxxxxxxx");
}

TEST(Crc64, HasValkeysCheckValue) {
  EXPECT_EQ(Crc64(0, "123456789"), 0xe9c6d914c4b8d9cau);
  const std::string text = "This is a test of the emergency broadcast system.";
  for (size_t i = 0; i <= text.size(); ++i) {
    EXPECT_EQ(Crc64(Crc64(0, text.substr(0, i)), text.substr(i)), Crc64(0, text));
    EXPECT_EQ(Crc64Before(Crc64(0, text), Crc64(0, text.substr(i)), text.size() - i),
              Crc64(0, text.substr(0, i)));
  }
}

TEST(Crc64, IsTheSameAtOnceAndByteByByte) {
  Rng rng(1, "crc");
  std::string bytes;
  const uint64_t first = rng.Below(UINT64_MAX);
  for (uint64_t crc = first; bytes.size() < 1000;) {
    bytes += static_cast<char>(rng.Below(256));
    crc = Crc64(crc, std::string_view(bytes).substr(bytes.size() - 1));
    ASSERT_EQ(Crc64(first, bytes), crc) << bytes.size();
  }
}

}  // namespace
}  // namespace gossamer
