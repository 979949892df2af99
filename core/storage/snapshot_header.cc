#include "core/storage/snapshot_header.h"

#include <array>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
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
  return absl::StrCat(base, ":", bytes, ":", synced_bytes, ahead ? ":1" : ":0");
}

std::optional<AofMark> AofMark::Parse(std::string_view text) {
  const std::vector<std::string_view> words = SplitWords(text, ":");
  if (words.size() != 4) return std::nullopt;
  AofMark mark{.base = std::string(words[0]), .ahead = words[3] == "1"};
  if (!ParseU64(words[1], &mark.bytes) || !ParseU64(words[2], &mark.synced_bytes))
    return std::nullopt;
  return mark;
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
