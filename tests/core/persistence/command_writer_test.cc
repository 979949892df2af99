#include "core/persistence/command_writer.h"

#include <gtest/gtest.h>

#include <string>

namespace gossamer {
namespace {

TEST(CommandWriter, WritesCommandsThatRecreateTheKeys) {
  Keyspace keys({false, 2, 1});
  CommandWriter writer;
  writer.Write({0}, *keys.Put({0}, keys.KeyOf("a"), nullptr, "1", Expiry{5}));
  EXPECT_EQ(writer.Take(),
            "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n"
            "*3\r\n$9\r\nPEXPIREAT\r\n$1\r\na\r\n$1\r\n5\r\n");
  auto sorted = keys.NewSorted();
  sorted->PutScore("m", 0.1);
  const Key key = keys.KeyOf("z");
  writer.Write(
      {1}, *keys.PutCollection({1}, key, nullptr, ValueType::kSortedSet, std::move(sorted), {}));
  EXPECT_EQ(
      writer.Take(),
      "*2\r\n$6\r\nSELECT\r\n$1\r\n1\r\n*4\r\n$4\r\nZADD\r\n$1\r\nz\r\n$3\r\n0.1\r\n$1\r\nm\r\n");
}

TEST(CommandWriter, ALongListComesInPieces) {
  Keyspace keys({false, 1, 1});
  auto list = keys.NewList();
  for (size_t i = 0; i < 130; ++i) list->Insert(i, "x");
  CommandWriter writer;
  writer.Write({0}, *keys.PutCollection({0}, keys.KeyOf("l"), nullptr, ValueType::kList,
                                        std::move(list), {}));
  const std::string text = writer.Take();
  size_t commands = 0;
  for (size_t at = text.find("RPUSH"); at != std::string::npos; at = text.find("RPUSH", at + 1)) {
    ++commands;
  }
  EXPECT_EQ(commands, 3U);
  EXPECT_NE(text.find("*4\r\n$5\r\nRPUSH"), std::string::npos);
}

}  // namespace
}  // namespace gossamer
