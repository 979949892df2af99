#include "core/sync/state/state_file.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/sync/state/fields.h"

namespace gossamer::sync_replication {
namespace {

void ReadCopy(Fields* fields, StoredState* state) {
  state->copy = fields->Number("copy");
  state->shard = fields->Name("of");
  if (state->copy == 0) fields->Fail("copy", "with a number above 0");
  CopyProof& proof = state->proof;
  proof.durability = fields->Choice<Durability>("durability");
  proof.boot_id = fields->Text("boot");
  if (fields->Has("aof")) proof.aof_name = fields->Number("aof");
  if (!fields->Has("shutdown")) return;
  const std::optional<StoredPosition> end = ParsePosition(fields->Text("shutdown"));
  if (!end) return fields->Fail("shutdown", "with offset:replication-id:former-id");
  proof.shutdown = {*end, static_cast<int64_t>(fields->Number("last-write", INT64_MAX))};
}

absl::Status ReadEntry(Fields* fields, StoredState* state) {
  const uint64_t term = fields->Number("in-term", kMaxTerm);
  const uint64_t seat = fields->Has("own-seat") ? fields->Number("own-seat") : 0;
  absl::StatusOr<Record> record = ParseRecord(fields->TakeRest());
  if (!fields->status().ok()) return fields->status();
  if (!record.ok()) return record.status();
  if (term < record->term)
    return absl::InvalidArgumentError("expected in-term to be at least term");
  const std::string shard = record->shard;
  if (state->entries.try_emplace(shard, Entry{term, *std::move(record), seat}).second) return {};
  return absl::InvalidArgumentError("expected one record of the shard " + shard + ", not two");
}

absl::Status ReadStateLine(std::string_view line, StoredState* state, bool* ended) {
  Fields fields(line);
  if (state->seat == 0) {
    const uint64_t format = fields.Number("format");
    if (format != 1 && format != 2)
      fields.Fail("format", "with 1 or 2; a later release may have written this file");
    state->seat = fields.Number("seat");
    if (state->seat == 0) fields.Fail("seat", "with a number above 0");
  } else if (fields.Has("copy") && state->shard.empty()) {
    ReadCopy(&fields, state);
  } else if (fields.Has("records")) {
    *ended = true;
    if (fields.Number("records") != state->entries.size()) {
      fields.Fail("records",
                  "with the number of records, " + std::to_string(state->entries.size()));
    }
  } else {
    return ReadEntry(&fields, state);
  }
  return fields.status();
}

absl::Status ReadState(std::string_view text, size_t first_line, StoredState* state) {
  bool ended = false;
  size_t number = first_line - 1;
  for (const absl::string_view raw : absl::StrSplit(ToAbsl(text), '\n')) {
    ++number;
    const std::string_view line = ToStd(absl::StripAsciiWhitespace(raw));
    if (line.empty()) continue;
    const absl::Status read = ended ? absl::InvalidArgumentError("expected the end of the file")
                                    : ReadStateLine(line, state, &ended);
    if (read.ok()) continue;
    return absl::InvalidArgumentError("line " + std::to_string(number) + ": " +
                                      std::string(read.message()));
  }
  if (ended) return absl::OkStatus();
  return absl::InvalidArgumentError("it is truncated; expected a last line 'records='");
}

}  // namespace

absl::StatusOr<LogTerm> ParseTermFile(std::string_view text, int64_t log_end) {
  Fields fields(ToStd(absl::StripAsciiWhitespace(ToAbsl(text))));
  LogTerm term{fields.Name("of"), fields.Number("term", kMaxTerm)};
  if (std::cmp_less(log_end, fields.Number("offset", INT64_MAX))) term.term = 0;
  if (fields.Has("joined")) {
    const std::optional<StoredPosition> joined = ParsePosition(fields.Text("joined"));
    if (!joined) fields.Fail("joined", "with offset:replication-id:former-id");
    term.joined = joined.value_or(StoredPosition{});
  }
  if (!fields.status().ok()) return fields.status();
  return term;
}

bool Proves(const CopyProof& proof, const LoadedFiles& loaded) {
  if (loaded.damaged) return false;
  if (proof.shutdown && loaded.position) {
    if (HasAllWrites(*loaded.position, *proof.shutdown)) return true;
    // The files are older than the node's last write, whatever else speaks for them.
    if (loaded.position->offset < proof.shutdown->last_write_end) return false;
  }
  // The log names its shard before that mode is saved, so these files are from somewhere else.
  if (loaded.mode.mode == Mode::kOn && !loaded.names_shard) return false;
  // A configuration that was rolled back may name the files of an earlier time.
  if (!loaded.append_only || (proof.aof_name != 0 && proof.aof_name != loaded.aof_name)) {
    return false;
  }
  const bool same_kernel = !proof.boot_id.empty() && proof.boot_id == loaded.boot_id;
  return proof.durability == Durability::kSynced ||
         (proof.durability == Durability::kWritten && same_kernel);
}

std::string StateText(const StoredState& state) {
  // Only format 2 has own-seat.
  const bool own_seats =
      std::ranges::any_of(state.entries, [](const auto& one) { return one.second.seat != 0; });
  std::string text =
      (own_seats ? "format=2 seat=" : "format=1 seat=") + std::to_string(state.seat) + "\n";
  if (!state.shard.empty()) {
    const CopyProof& proof = state.proof;
    text += "copy=" + std::to_string(state.copy) + " of=" + state.shard +
            " durability=" + std::string(NameOf(proof.durability)) + " boot=" + proof.boot_id;
    if (proof.aof_name != 0) text += " aof=" + std::to_string(proof.aof_name);
    if (proof.shutdown) {
      text += " shutdown=" + PositionText(proof.shutdown->end) +
              " last-write=" + std::to_string(proof.shutdown->last_write_end);
    }
    text += "\n";
  }
  for (const auto& [shard, entry] : state.entries) {
    text += "in-term=" + std::to_string(entry.term);
    if (entry.seat != 0) text += " own-seat=" + std::to_string(entry.seat);
    text += " " + RecordText(entry.record) + "\n";
  }
  return WithChecksum(text + "records=" + std::to_string(state.entries.size()) + "\n");
}

absl::StatusOr<StoredState> ParseState(std::string_view file) {
  StoredState state;
  absl::Status read = ParseStateFile(file, [&](std::string_view text) {
    return ReadState(text, /*first_line=*/text == file ? 1 : 2, &state);
  });
  if (!read.ok()) return read;
  return state;
}

}  // namespace gossamer::sync_replication
