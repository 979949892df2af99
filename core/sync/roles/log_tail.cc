#include "core/sync/roles/log_tail.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/ids.h"

namespace gossamer::sync_replication {

void LogTail::SetLogEnd(uint64_t stream, int64_t offset) {
  if (stream == stream_ && static_cast<uint64_t>(offset) == log_end_) return;
  bytes_.clear();
  later_id_.clear();
  stream_ = stream;
  log_end_ = static_cast<uint64_t>(offset);
}

uint64_t LogTail::RequestedStream() const {
  return later_id_.empty() ? stream_ : HashText(later_id_);
}

void LogTail::AddHints(Request* request) const {
  GOSSAMER_CHECK(stream_ != 0);
  request->tail_stream = RequestedStream();
  request->tail_from = log_end_ + bytes_.size();
}

// All copies of one stream have the same bytes at the same offsets, so their answers may overlap.
std::string LogTail::OnAnswer(const std::string& node, const Request& request,
                              const Answer& answer) {
  // Such a copy is asked again, for the later stream.
  if (!later_id_.empty() && request.tail_stream == stream_) return "";
  const uint64_t known = log_end_ + bytes_.size();
  const bool continues = request.tail_stream == RequestedStream() && request.tail_from <= known;
  // That copy has followed a primary that this node has not. The next request is for its stream.
  const bool later = answer.later_id.size() == kNameLength && request.tail_from >= log_end_;
  if (continues && later && later_id_.empty()) {
    later_id_ = answer.later_id;
    bytes_.clear();
    silent_since_ = kNever;
    return "";
  }
  if (continues && known - request.tail_from < answer.tail.size()) {
    bytes_.append(answer.tail, known - request.tail_from);
    silent_since_ = kNever;
  }
  const bool whole = answer.tail_end <= log_end_ + bytes_.size();
  if (!continues || whole || answer.tail.empty()) Skip(node);
  if (!continues || !whole || answer.tail_end <= log_end_) return "";
  std::string commands = bytes_.substr(0, answer.tail_end - log_end_);
  bytes_.erase(0, commands.size());
  GOSSAMER_CHECK(log_end_ + commands.size() == answer.tail_end);
  log_end_ = answer.tail_end;
  return commands;
}

Duration LogTail::Silence(Instant now) {
  silent_since_ = std::min(silent_since_, now);
  return now - silent_since_;
}

}  // namespace gossamer::sync_replication
