#include "core/storage/damaged_files.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/crc64.h"
#include "core/base/quoted_words.h"
#include "core/persistence/compression.h"
#include "core/storage/aof_files.h"

namespace gossamer {
namespace {

absl::Status LossAcceptedBy(const std::string& cause, const std::string& lost,
                            const std::string& command) {
  return absl::DataLossError(
      absl::StrCat(cause, ". To start without ", lost, ", run `", command, "`"));
}

}  // namespace

std::string DamagedSuffix(WallTime now) { return absl::StrCat(".corrupt-", now.ms()); }

absl::Status DamagedDataFiles::LossOfDump(const std::string& cause) const {
  const std::string path = DumpPath(options_);
  return LossAcceptedBy(cause, "its data",
                        "mv " + ShellWord(path) + " " + ShellWord(path + suffix_));
}

std::string DamagedDataFiles::KeepAofCommand(const std::string& program) const {
  std::string command = "mkdir -p " + ShellWord(AofPlace()) + " && " + program;
  for (const std::string& path : AofFiles(options_, &storage_).ListAll())
    command += " " + ShellWord(path);
  return command + " " + ShellWord(AofPlace());
}

absl::Status DamagedDataFiles::LossOfAof(const std::string& cause) const {
  return LossAcceptedBy(cause, "the append-only file", KeepAofCommand("mv"));
}

absl::Status DamagedDataFiles::LossOfTail(const std::string& cause,
                                          std::span<const std::string> increments,
                                          uint64_t intact_bytes) const {
  std::string command = KeepAofCommand("cp");
  for (const std::string& path : increments)
    absl::StrAppend(&command, " && truncate -s ", std::exchange(intact_bytes, 0), " ",
                    ShellWord(path));
  return LossAcceptedBy(cause, "the writes from there on", command);
}

absl::StatusOr<std::string> DamagedDataFiles::SetAside(bool with_aof) {
  const std::string dump = DumpPath(options_);
  std::string places;
  if (const absl::Status found = storage_.Stat(dump).status(); !absl::IsNotFound(found)) {
    places = dump + suffix_;
    if (absl::Status moved = storage_.Link(dump, places); !moved.ok())
      return Explained(moved, "cannot keep " + dump);
  }
  const std::vector<std::string> paths =
      with_aof ? AofFiles(options_, &storage_).ListAll() : std::vector<std::string>();
  if (paths.empty()) return places;
  absl::Status moved = storage_.MakeDirectory(AofPlace());
  for (const std::string& path : paths) {
    if (moved.ok()) moved = storage_.Link(path, AofPlace() + path.substr(path.rfind('/')));
  }
  if (!moved.ok()) return Explained(moved, "cannot keep files in " + AofPlace());
  return places.empty() ? AofPlace() : places + " and " + AofPlace();
}

bool IsDamagedDump(Storage* storage, const std::string& path, const absl::Status& error) {
  constexpr size_t kChecksumBytes = sizeof(uint64_t);
  const bool seems_damaged = absl::IsDataLoss(error);
  // A named pipe cannot be read again.
  if (storage->Stat(path).value_or(0) <= kChecksumBytes) return seems_damaged;
  const auto file = storage->Open(path, Storage::Mode::kRead);
  std::string piece(size_t{256} << 10, '\0');
  std::string last;
  uint64_t crc = 0;
  absl::StatusOr<size_t> got = file.ok() ? (*file)->Read(piece) : file.status();
  // A compressed file has the checksums of its frame.
  if (IsCompressed(piece)) return seems_damaged;
  for (; got.ok() && *got != 0; got = (*file)->Read(piece)) {
    last.append(piece, 0, *got);
    const size_t before = last.size() - std::min(last.size(), kChecksumBytes);
    crc = Crc64(crc, std::string_view(last).substr(0, before));
    last.erase(0, before);
  }
  if (!got.ok()) return false;
  if (last == std::string(kChecksumBytes, '\0')) return seems_damaged;
  // Data that end with their own CRC have the CRC 0.
  return Crc64(crc, last) != 0;
}

}  // namespace gossamer
