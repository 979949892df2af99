#include "core/base/sip_hash.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>

namespace gossamer {
namespace {

// The values are those of CPython 3.11, whose hash of bytes is SipHash-1-3.
TEST(SipHashTest, AgreesWithAnotherImplementation) {
  constexpr uint64_t kUnderKeyZero[] = {
      0x68a914128e01e473u, 0x010bac45c41e3669u, 0x4d4c9a4a8ef6e0adu, 0x7cc43f98813e4dbdu,
      0x5abe2169dff36275u, 0xe3c25f87624f1cdbu, 0x2f098ab0c751325au, 0xead411e67ebe2eeau,
      0x75927f9d95124362u, 0xaf9f77a65ab51a1du, 0xfe64ce8b6617fcffu, 0xa6baf4fb0f9fe1c2u,
      0xa0cf3211850f8e0du, 0x7f86049379fbfe67u, 0xf30eb725bb91c9eau, 0x8972188433a5c5b7u,
      0x4883c49a2c009c1du};
  std::string bytes;
  for (const uint64_t expected : kUnderKeyZero) {
    bytes.push_back(static_cast<char>(bytes.size()));
    EXPECT_EQ(SipHash13(bytes, 0, 0), expected) << bytes.size();
  }
  EXPECT_EQ(SipHash13("a key of some length", 0x12c874a1806f0e3du, 0x470a89d2f9d2784fu),
            0xdd4829b2c6856ab8u);
}

}  // namespace
}  // namespace gossamer
