#include "core/persistence/aof_batch.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/strings.h"

namespace gossamer {
namespace {

constexpr size_t kLongestHeaderBytes = 64;

struct BatchFacts {
  uint64_t bytes = 0;
  uint64_t crc = 0;
};

// A header with one wrong byte, or with zeros for its end, must not pass for another comment.
bool ResemblesHeader(std::string_view bytes) {
  int wrong = 0;
  for (size_t i = 0; i < std::min(bytes.size(), kBatchAnnotation.size()); ++i)
    wrong += bytes[i] != kBatchAnnotation[i] && bytes[i] != '\0' ? 1 : 0;
  return wrong <= 1;
}

std::optional<BatchFacts> ParseBatchHeader(std::string_view line) {
  if (!line.starts_with(kBatchAnnotation)) return std::nullopt;
  BatchFacts facts;
  const char* const end = line.data() + line.size();
  const char* const colon =
      std::from_chars(line.data() + kBatchAnnotation.size(), end, facts.bytes).ptr;
  if (colon != end) std::from_chars(colon + 1, end, facts.crc, 16);
  if (facts.bytes == 0 || line != BatchHeader(facts.bytes, facts.crc)) return std::nullopt;
  return facts;
}

absl::Status BatchMismatch() {
  return absl::DataLossError("a batch of commands does not match its checksum");
}

}  // namespace

std::string BatchHeader(uint64_t bytes, uint64_t crc) {
  std::string line =
      absl::StrCat(ToAbsl(kBatchAnnotation), bytes, ":", absl::Hex(crc, absl::kZeroPad16), ":");
  const auto check = static_cast<uint32_t>(Crc64(0, line));
  absl::StrAppend(&line, absl::Hex(check, absl::kZeroPad8), "\r\n");
  return line;
}

absl::Status BatchReader::Feed(std::string_view bytes, Take take) {
  const bool joined = !rest_.empty();
  if (joined) bytes = rest_ += bytes;
  const size_t size = bytes.size();
  for (size_t before = SIZE_MAX; state_ == State::kBatches && bytes.size() < before;) {
    before = bytes.size();
    if (absl::Status read = ReadBatch(&bytes, take); !read.ok()) return read;
  }
  if (state_ == State::kBatches) {
    joined ? rest_.erase(0, size - bytes.size()) : rest_.assign(bytes);
    return absl::OkStatus();
  }
  const bool only_zeros = bytes.find_first_not_of('\0') == std::string_view::npos;
  absl::Status read = unchecked() ? take(bytes) : only_zeros ? absl::OkStatus() : BatchMismatch();
  rest_.clear();
  return read;
}

absl::Status BatchReader::ReadBatch(std::string_view* bytes, Take take) {
  if (!ResemblesHeader(*bytes)) {
    state_ = State::kUnchecked;
    return absl::OkStatus();
  }
  const size_t newline = bytes->substr(0, kLongestHeaderBytes).find('\n');
  if (newline == std::string_view::npos) {
    if (bytes->size() < kLongestHeaderBytes) return absl::OkStatus();
    return OnMismatch(kLongestHeaderBytes, bytes);
  }
  const size_t header_bytes = newline + 1;
  const std::optional<BatchFacts> facts = ParseBatchHeader(bytes->substr(0, header_bytes));
  if (!facts) return OnMismatch(header_bytes, bytes);
  if (facts->bytes > bytes->size() - header_bytes) return absl::OkStatus();
  const std::string_view commands = bytes->substr(header_bytes, facts->bytes);
  const size_t size = header_bytes + commands.size();
  if (Crc64(crc_, commands) != facts->crc) return OnMismatch(size, bytes);
  bytes->remove_prefix(size);
  end_ += size;
  crc_ = facts->crc;
  return take(commands);
}

// Headers and batches end with a line feed, which no flipped bit turns into a zero byte.
absl::Status BatchReader::OnMismatch(size_t size, std::string_view* bytes) {
  if ((*bytes)[size - 1] != '\0') return BatchMismatch();
  state_ = State::kZeros;
  bytes->remove_prefix(size);
  return absl::OkStatus();
}

}  // namespace gossamer
