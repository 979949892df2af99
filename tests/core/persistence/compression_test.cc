#include "core/persistence/compression.h"

#include <gtest/gtest.h>

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/rng.h"
#include "core/persistence/rdb_file.h"
#include "core/persistence/snapshot.h"

namespace gossamer {
namespace {

using Strings = std::map<std::string, std::string>;

struct FileContents final : RdbSink {
  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  absl::Status OnString(DatabaseId /*database*/, std::string_view key, std::string_view value,
                        const RdbKeyFacts& /*facts*/) override {
    strings[std::string(key)] = value;
    return absl::OkStatus();
  }
  absl::Status OnElements(DatabaseId /*database*/, std::string_view /*key*/, ValueType /*type*/,
                          std::span<const std::string_view> /*elements*/,
                          const RdbKeyFacts& /*facts*/) override {
    return absl::UnimplementedError("a collection");
  }
  absl::Status OnCommand(DatabaseId database, std::span<const std::string_view> words) override {
    commands.push_back(std::to_string(database.value) + " after " + std::to_string(strings.size()));
    commands.insert(commands.end(), words.begin(), words.end());
    return absl::OkStatus();
  }

  Strings strings;
  std::vector<std::string> commands;
};

std::string FileOf(const Strings& strings, Compression compression, bool checksum = true) {
  Keyspace keys({.by_slot = false});
  for (const auto& [name, value] : strings) keys.Put({0}, keys.KeyOf(name), nullptr, value, {});
  Snapshot::Options options;
  options.format.checksum = checksum;
  options.compression = compression;
  Snapshot snapshot(&keys, options);
  std::string file;
  while (snapshot.Step(10)) file += snapshot.Take();
  return file + snapshot.Take();
}

// A file that ends early gives kOutOfRange.
absl::Status ReadFile(std::string_view file, size_t piece, FileContents* contents) {
  RdbFileReader reader(contents);
  for (size_t at = 0; at < file.size(); at += piece) {
    if (absl::Status read = reader.FeedAll(file.substr(at, piece)); !read.ok()) return read;
  }
  return reader.done() ? absl::OkStatus() : absl::OutOfRangeError("truncated");
}

absl::StatusCode CodeOfFile(std::string_view file) {
  FileContents contents;
  return ReadFile(file, file.size(), &contents).code();
}

class CompressionTest : public testing::TestWithParam<Compression> {
 protected:
  static std::string Framed(std::string_view bytes) {
    RdbFileEncoder encoder(GetParam(), /*adds_checksum=*/false);
    const std::string start = encoder.Add(bytes);
    return start + encoder.End();
  }
};

TEST_P(CompressionTest, ASnapshotIsReadInPiecesOfAnySize) {
  Rng rng(1);
  Strings strings = {{"zeros", std::string(3 << 20, '\0')}};
  for (int i = 0; i < 200'000; ++i) strings["noise"] += static_cast<char>(rng.Below(256));
  for (int i = 0; i < 1000; ++i) strings[std::to_string(i)] = std::string(50, 'x');
  for (const bool checksum : {true, false}) {
    const std::string file = FileOf(strings, GetParam(), checksum);
    EXPECT_TRUE(IsCompressed(file));
    EXPECT_LT(file.size(), 250'000);
    for (const size_t piece : {size_t{1}, size_t{1000}, file.size()}) {
      FileContents contents;
      EXPECT_EQ(ReadFile(file, piece, &contents), absl::OkStatus());
      EXPECT_TRUE(contents.strings == strings);
    }
  }
}

TEST_P(CompressionTest, EachTruncationAndEachWrongByteIsNoticed) {
  const Strings strings = {{"a", std::string(300, 'a')}, {"b", "some text"}};
  const std::string file = FileOf(strings, GetParam());
  for (size_t at = 0; at < file.size(); ++at) {
    EXPECT_EQ(CodeOfFile(file.substr(0, at)), absl::StatusCode::kOutOfRange) << at;
    std::string damaged = file;
    damaged[at] ^= 0x10;
    FileContents contents;
    // Some bits of a frame's header do not affect its contents.
    EXPECT_TRUE(!ReadFile(damaged, 7, &contents).ok() || contents.strings == strings) << at;
  }
}

TEST_P(CompressionTest, ErrorsHaveTheirKinds) {
  using enum absl::StatusCode;
  const std::string plain = FileOf({{"a", "b"}}, Compression::kNone);
  const std::string file = Framed(plain);
  EXPECT_EQ(CodeOfFile(file), kOk);
  EXPECT_EQ(CodeOfFile(file + "x"), kDataLoss);
  EXPECT_EQ(CodeOfFile(Framed(plain.substr(0, plain.size() - 1))), kDataLoss);
  EXPECT_NE(CodeOfFile(Framed(plain + "x")), kOk);
  std::string wrong_checksum = file;
  ++wrong_checksum.back();
  EXPECT_EQ(CodeOfFile(wrong_checksum), kDataLoss);
  for (size_t field = 3; field < 7; ++field) {
    std::string unknown = file;
    unknown[field] = 9;
    EXPECT_EQ(CodeOfFile(unknown), kUnimplemented) << field;
  }
}

TEST_P(CompressionTest, CommandsMayFollowTheFrame) {
  FileContents contents;
  RdbFileReader reader(&contents, /*more_follows=*/true);
  ASSERT_EQ(reader.FeedAll(FileOf({{"a", "b"}}, GetParam()) + "PING\r\n"), absl::OkStatus());
  EXPECT_TRUE(reader.done());
  EXPECT_EQ(reader.rest(), "PING\r\n");
}

TEST_P(CompressionTest, AFlushedStreamArrivesWholeAndInBoundedPieces) {
  Compressor compressor(GetParam(), CompressedContent::kCommands, /*checksum=*/true);
  Decompressor decompressor(CompressedContent::kCommands);
  for (const size_t size : {5, 3 << 20, 1, 128 << 10, 1 << 20, 9}) {
    const std::string sent(size, static_cast<char>(size));
    std::string wire;
    compressor.Add(sent, &wire);
    compressor.Flush(&wire);
    std::string received(decompressor.Expand(wire).value());
    EXPECT_LE(received.size(), Decompressor::kPieceBytes);
    while (decompressor.behind()) received += decompressor.Expand("").value();
    EXPECT_TRUE(received == sent) << size;
  }
}

INSTANTIATE_TEST_SUITE_P(Both, CompressionTest,
                         testing::Values(Compression::kLz4, Compression::kZstd));

TEST(RdbFileTest, TheEncoderAddsAMissingChecksum) {
  const Strings strings = {{"a", "b"}};
  RdbFileEncoder encoder(Compression::kNone, /*adds_checksum=*/true);
  std::string file;
  for (const char byte : FileOf(strings, Compression::kNone, false))
    file += encoder.Add({&byte, 1});
  EXPECT_EQ(file + encoder.End(), FileOf(strings, Compression::kNone));
}

TEST(RdbFileTest, ACommandComesAfterTheKeysBeforeIt) {
  const auto file_with = [](const std::string& command) {
    using std::string_literals::operator""s;
    return "VALKEY081\xfe\x02\0\1k\1v\xf2"s + command + "\xff" + std::string(8, '\0');
  };
  FileContents contents;
  EXPECT_EQ(ReadFile(file_with("*2\r\n$3\r\nDEL\r\n$0\r\n\r\n"), 1, &contents), absl::OkStatus());
  EXPECT_EQ(contents.commands, (std::vector<std::string>{"2 after 1", "DEL", ""}));
  for (const char* malformed : {"*0\r\n", "DEL k\r\n", "*1\r\n$-1\r\n", "*1\r\n$1\r\nab\r\n",
                                "*99999999999999999999\r\n"}) {
    const absl::Status read = ReadFile(file_with(malformed), 1, &contents);
    EXPECT_TRUE(std::string(read.message()).contains("not an array of bulk strings")) << read;
  }
}

}  // namespace
}  // namespace gossamer
