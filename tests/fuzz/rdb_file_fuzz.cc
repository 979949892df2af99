// Compressed files and streams, and the commands in an RDB file: the same result whatever the
// pieces that bytes arrive in. Whatever is compressed expands to what it was.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/persistence/compression.h"
#include "core/persistence/rdb_file.h"

namespace gossamer {
namespace {

// A small input can stand for more than a fuzzer may allocate.
constexpr size_t kMaxExpandedBytes = size_t{4} << 20;

// Returns nothing after an error or too much output.
std::optional<std::string> Expanded(std::string_view bytes, size_t piece,
                                    CompressedContent content) {
  Decompressor decompressor(content);
  std::string all;
  while (!bytes.empty() || decompressor.behind()) {
    const std::string next(bytes.substr(0, decompressor.behind() ? 0 : piece));
    bytes.remove_prefix(next.size());
    const absl::StatusOr<std::string_view> output = decompressor.Expand(next);
    if (!output.ok() || all.size() > kMaxExpandedBytes) return std::nullopt;
    all += *output;
  }
  return all;
}

struct Transcript final : RdbSink {
  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  absl::Status OnString(DatabaseId /*database*/, std::string_view key, std::string_view /*value*/,
                        const RdbKeyFacts& /*facts*/) override {
    text += key;
    return absl::OkStatus();
  }
  absl::Status OnElements(DatabaseId database, std::string_view key, ValueType /*type*/,
                          std::span<const std::string_view> /*elements*/,
                          const RdbKeyFacts& facts) override {
    return OnString(database, key, "", facts);
  }
  absl::Status OnFunctions(std::string_view /*code*/) override { return absl::OkStatus(); }
  absl::Status OnCommand(DatabaseId /*database*/,
                         std::span<const std::string_view> words) override {
    GOSSAMER_CHECK(!words.empty());
    for (const std::string_view word : words) text += word;
    return absl::OkStatus();
  }

  std::string text;
};

// Returns the keys and commands of a whole and valid file.
std::optional<std::string> Read(std::string_view bytes, size_t piece) {
  Transcript transcript;
  RdbFileReader reader(&transcript);
  for (size_t at = 0; at < bytes.size(); at += piece) {
    if (!reader.FeedAll(std::string(bytes.substr(at, piece))).ok()) return std::nullopt;
  }
  return reader.done() ? std::optional(transcript.text) : std::nullopt;
}

void CheckRoundTrip(std::string_view bytes, size_t piece, Compression compression) {
  Compressor compressor(compression, CompressedContent::kCommands, /*checksum=*/true);
  std::string compressed;
  compressor.Add(bytes.substr(0, bytes.size() / 2), &compressed);
  compressor.End(&compressed);
  compressor.Add(bytes.substr(bytes.size() / 2), &compressed);
  compressor.Flush(&compressed);
  GOSSAMER_CHECK(Expanded(compressed, piece, CompressedContent::kCommands) == bytes);
}

}  // namespace
}  // namespace gossamer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using enum gossamer::Compression;
  using enum gossamer::CompressedContent;
  if (size == 0) return 0;
  const size_t piece = size_t{data[0]} + 1;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  gossamer::CheckRoundTrip(bytes, piece, piece % 2 == 0 ? kLz4 : kZstd);
  gossamer::Expanded(bytes, piece, kCommands);
  if (!gossamer::Expanded(bytes, piece, kRdb)) return 0;
  GOSSAMER_CHECK(gossamer::Read(bytes, piece) == gossamer::Read(bytes, size));
  return 0;
}
