#include "core/storage/snapshot_header.h"

#include <array>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/integer_text.h"
#include "core/base/sha.h"
#include "core/base/strings.h"
#include "core/persistence/rdb_file.h"

namespace gossamer {
namespace {

struct HeaderSink final : RdbSink {
  void OnAux(std::string_view name, std::string_view value) override {
    if (name == "ctime") header.created_s = ParseInteger(value).value_or(0);
    if (name == "repl-offset") header.offset = ParseInteger(value).value_or(0);
    if (name == kBesideAofField) header.is_beside_aof = true;
    if (name == kAofMarkField) header.aof_mark = AofMark::Parse(value);
    if (name == kBackupField) header.is_precaution = value == kPrecaution;
  }
  absl::Status OnString(DatabaseId, std::string_view, std::string_view,
                        const RdbKeyFacts&) override {
    return absl::CancelledError();
  }
  absl::Status OnElements(DatabaseId, std::string_view, ValueType,
                          std::span<const std::string_view>, const RdbKeyFacts&) override {
    return absl::CancelledError();
  }

  SnapshotHeader header;
};

}  // namespace

std::string AofMark::Text() const {
  const std::string text = absl::StrCat(base_number, ":", base, ":", first_line, ":", bytes, ":",
                                        synced_bytes, ahead ? ":1:" : ":0:");
  return absl::StrCat(text, Crc64(0, text));
}

std::optional<AofMark> AofMark::Parse(std::string_view text) {
  std::vector<uint64_t> numbers;
  for (const std::string_view word : SplitWords(text, ":")) ParseU64(word, &numbers.emplace_back());
  if (numbers.size() != 7) return std::nullopt;
  const AofMark mark{numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], numbers[5] != 0};
  return mark.Text() == text ? std::optional(mark) : std::nullopt;
}

absl::StatusOr<std::string> ReadFileHead(Storage* storage, const std::string& path,
                                         size_t limit_bytes) {
  const auto file = storage->Open(path, Storage::Mode::kRead);
  if (absl::IsNotFound(file.status())) return std::string();
  std::string head;
  std::array<char, 4096> piece;
  while (head.size() < limit_bytes) {
    const absl::StatusOr<size_t> got = file.ok() ? (*file)->Read(piece) : file.status();
    if (!got.ok()) return Explained(got.status(), "cannot read " + path);
    if (*got == 0) break;
    head.append(piece.data(), *got);
  }
  return head.substr(0, limit_bytes);
}

absl::StatusOr<std::string> ReadSnapshotHead(Storage* storage, const std::string& path) {
  absl::StatusOr<std::string> head = ReadFileHead(storage, path);
  return head.ok() && IsCompressed(*head) ? ReadFileHead(storage, path, kCompressedHeadBytes)
                                          : head;
}

std::string FileFingerprint(Storage* storage, const std::string& path) {
  const absl::StatusOr<std::string> head = ReadFileHead(storage, path);
  if (!head.ok()) return "";
  return TextOf(Sha1(std::to_string(storage->SizeOf(path).value_or(0)) + *head));
}

SnapshotHeader ReadSnapshotHeader(std::string_view head) {
  HeaderSink sink;
  RdbFileReader(&sink).Feed(head).IgnoreError();
  return sink.header;
}

}  // namespace gossamer
