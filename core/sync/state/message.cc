#include "core/sync/state/message.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/sync/state/fields.h"

namespace gossamer::sync_replication {
namespace {

constexpr std::pair<std::string_view, uint64_t Request::*> kRequestHints[] = {
    {"committed", &Request::committed},     {"stalled", &Request::stalled},
    {"tail-stream", &Request::tail_stream}, {"tail-from", &Request::tail_from},
    {"unheard", &Request::unheard},         {"leader", &Request::leader}};
constexpr std::pair<std::string_view, uint64_t Answer::*> kNumberHints[] = {
    {"data-term", &Answer::data_term}, {"committed", &Answer::committed},
    {"unled-ms", &Answer::unled_ms},   {"tail-end", &Answer::tail_end},
    {"unix-ms", &Answer::unix_ms},     {"stream", &Answer::stream}};
constexpr std::pair<std::string_view, bool Answer::*> kFlagHints[] = {
    {"serving", &Answer::serving},
    {"cut-off", &Answer::cut_off},
    {"restarted", &Answer::restarted},
    {"preparing", &Answer::preparing},
    {"asynchronous", &Answer::asynchronous},
    {"aof-fails", &Answer::aof_fails},
    {"changing", &Answer::changing},
    {"disk-error", &Answer::disk_error},
    {"owner", &Answer::owner},
    {"copyable", &Answer::copyable},
    {"copying", &Answer::copying}};

template <class Message, class Hints>
std::string NumberHintsText(const Message& message, const Hints& hints) {
  std::string text;
  for (const auto& [name, number] : hints) {
    if (message.*number != 0)
      text.append(" +").append(name).append("=" + std::to_string(message.*number));
  }
  return text;
}

// Returns false, and reads nothing, if the key is not among the hints.
template <class Message, class Hints>
bool ReadNumberHint(std::string_view key, const Hints& hints, Fields* fields, Message* message) {
  const auto* const hint =
      std::ranges::find(hints, key.substr(1), [](const auto& one) { return one.first; });
  if (hint == std::end(hints)) return false;
  message->*hint->second = fields->Number(key);
  return true;
}

std::string HintsText(const Answer& answer) {
  std::string text = NumberHintsText(answer, kNumberHints);
  for (const auto& [name, flag] : kFlagHints) {
    if (answer.*flag) text.append(" +").append(name).append("=1");
  }
  if (!answer.later_id.empty()) text += " +later-id=" + answer.later_id;
  if (!answer.data_primary.empty()) text += " +data-primary=" + answer.data_primary;
  if (answer.history) text += " +history=" + HistoryText(*answer.history);
  if (!answer.tail.empty()) text += " +tail=" + absl::WebSafeBase64Escape(answer.tail);
  return text;
}

void ReadHints(Fields* fields, Answer* answer) {
  while (const std::optional<std::string_view> key = fields->HintKey()) {
    if (ReadNumberHint(*key, kNumberHints, fields, answer)) continue;
    if (*key == "+later-id" || *key == "+data-primary") {
      (*key == "+later-id" ? answer->later_id : answer->data_primary) = fields->Name(*key);
      continue;
    }
    const std::string_view value = fields->Text(*key);
    if (*key == "+history") answer->history = ParseHistory(value);
    if (*key == "+tail" && !absl::WebSafeBase64Unescape(ToAbsl(value), &answer->tail))
      fields->Fail(*key, "Base64");
    for (const auto& [name, flag] : kFlagHints) {
      if (name == key->substr(1)) answer->*flag = value == "1";
    }
  }
}

// Reads the record with which a message may end, and returns the first error of all fields.
absl::Status ReadLastRecord(Fields* fields, std::optional<Record>* record) {
  if (!fields->Has("shard")) return fields->status();
  absl::StatusOr<Record> parsed = ParseRecord(fields->TakeRest());
  if (!parsed.ok()) return parsed.status();
  *record = *std::move(parsed);
  return absl::OkStatus();
}

}  // namespace

std::string RequestText(const Request& request) {
  std::string text = "v2=" + std::string(NameOf(request.kind)) + " about=" + request.shard +
                     " in-term=" + std::to_string(request.term);
  if (!request.suspect.empty()) text += " suspect=" + request.suspect;
  text += NumberHintsText(request, kRequestHints);
  if (request.record) text += " " + RecordText(*request.record);
  return text;
}

absl::StatusOr<Request> ParseRequest(std::string_view text) {
  using enum Request::Kind;
  // Several times the longest record.
  constexpr size_t kMaxBytes = size_t{1} << 20;
  if (text.size() > kMaxBytes) return absl::InvalidArgumentError("expected at most 1 MiB");
  Fields fields(text);
  Request request;
  request.kind = fields.Choice<Request::Kind>("v2");
  request.shard = fields.Name("about");
  request.term = fields.Number("in-term", kMaxTerm);
  if (request.kind == kSuspect) request.suspect = fields.Name("suspect");
  while (const std::optional<std::string_view> key = fields.HintKey()) {
    if (!ReadNumberHint(*key, kRequestHints, &fields, &request)) fields.Text(*key);
  }
  if (absl::Status read = ReadLastRecord(&fields, &request.record); !read.ok()) return read;
  if (!request.record && request.kind != kQuery && request.kind != kLead) {
    return absl::InvalidArgumentError("expected a record with this request");
  }
  if (request.kind == kHandover) {
    if (!request.record->release) return absl::InvalidArgumentError("expected a release");
  } else if (request.record && request.record->shard != request.shard) {
    return absl::InvalidArgumentError("expected a record of the shard " + request.shard);
  }
  return request;
}

std::string AnswerText(const Answer& answer) {
  std::string text =
      "seat=" + std::to_string(answer.seat) + " copy=" + std::to_string(answer.copy) +
      " offset=" + std::to_string(answer.offset) + " in-term=" + std::to_string(answer.term) +
      " record-term=" + std::to_string(answer.record_term) +
      " record-version=" + std::to_string(answer.record_version) +
      " verdict=" + std::string(NameOf(answer.verdict)) +
      " eligible=" + (answer.eligible ? "1" : "0") +
      " needs-successor=" + (answer.needs_successor ? "1" : "0");
  if (answer.no_failover) text += " no-failover=1";
  text += HintsText(answer);
  if (answer.newer_record) text += " " + RecordText(*answer.newer_record);
  return text;
}

absl::StatusOr<Answer> ParseAnswer(std::string_view text) {
  Fields fields(text);
  Answer answer;
  answer.seat = fields.Number("seat");
  answer.copy = fields.Number("copy");
  answer.offset = static_cast<int64_t>(fields.Number("offset", INT64_MAX));
  answer.term = fields.Number("in-term", kMaxTerm);
  answer.record_term = fields.Number("record-term", kMaxTerm);
  answer.record_version = fields.Number("record-version", kMaxTerm);
  answer.verdict = fields.Choice<Answer::Verdict>("verdict");
  answer.eligible = fields.Number("eligible", 1) != 0;
  answer.needs_successor = fields.Number("needs-successor", 1) != 0;
  answer.no_failover = fields.Has("no-failover") && fields.Number("no-failover", 1) != 0;
  ReadHints(&fields, &answer);
  if (absl::Status read = ReadLastRecord(&fields, &answer.newer_record); !read.ok()) return read;
  return answer;
}

}  // namespace gossamer::sync_replication
