#include "tools/guest/app/output_recorder.h"

#include <algorithm>
#include <utility>

namespace gossamer::guest {
namespace {

constexpr size_t kShownLineBytes = 500;
constexpr size_t kSearchedLineBytes = size_t{1} << 20;
constexpr Duration kLongestTrace = Millis(100);

bool NamesError(const sim::OutputLine& line) {
  const std::string& text = line.text;
  return !text.starts_with(' ') && !text.starts_with('\t') &&
         (text.contains("Error") || text.contains("Exception") || text.starts_with("panic:"));
}

// Node, Java and Go print an error before its stack trace, which would displace it.
void DropOldLine(Instant now, std::deque<sim::OutputLine>* lines) {
  const bool heads_trace = NamesError(lines->front()) && now - lines->front().at <= kLongestTrace &&
                           std::none_of(lines->begin() + 1, lines->end(), NamesError);
  if (!heads_trace) return lines->pop_front();
  lines->erase(lines->begin() + 1);
  (*lines)[1] = {(*lines)[1].at, "..."};
}

void KeepLine(std::string text, Instant now, std::deque<sim::OutputLine>* lines) {
  if (!lines->empty() && lines->back().text == text) {
    ++lines->back().repeats;
    lines->back().last_at = now;
    return;
  }
  lines->push_back({now, std::move(text)});
  if (lines->size() > sim::app::CopyLog::kOutputLines) DropOldLine(now, lines);
}

}  // namespace

OutputRecorder::OutputRecorder(Matches* matches, sim::app::CopyLog* log)
    : matches_(*matches), log_(*log), counts_(matches->size()) {}

void OutputRecorder::OnPrinted(std::string_view line, Instant now) {
  OnLine("", line, now, &console_);
  KeepLine(std::string(line.substr(0, kShownLineBytes)), now,
           shuts_down_ ? &log_.process.shutdown_output : &printed_);
}

void OutputRecorder::OnWritten(std::string_view file, std::string_view bytes, Instant now) {
  auto entry = files_.find(file);
  if (entry == files_.end()) entry = files_.try_emplace(std::string(file)).first;
  Destination& to = entry->second;
  to.is_binary = to.is_binary || bytes.find('\0') != std::string_view::npos;
  while (!to.is_binary && !bytes.empty()) {
    const std::string_view piece = bytes.substr(0, bytes.find('\n'));
    to.partial_line += piece;
    const bool ends = piece.size() < bytes.size();
    if (ends || to.partial_line.size() >= kSearchedLineBytes)
      OnLine(file, std::exchange(to.partial_line, {}), now, &to);
    bytes.remove_prefix(piece.size() + (ends ? 1 : 0));
  }
}

void OutputRecorder::EndLines(Instant now) {
  for (auto& [file, to] : files_) {
    if (!to.partial_line.empty()) OnLine(file, std::exchange(to.partial_line, {}), now, &to);
  }
}

void OutputRecorder::OnLine(std::string_view file, std::string_view line, Instant now,
                            Destination* to) {
  if (line.empty()) return;
  log_.process.has_output = true;
  const std::string_view shown = line.substr(0, kShownLineBytes);
  to->counts.resize(counts_.size());
  size_t next = 0;
  for (auto& [text, matches] : matches_) {
    const size_t index = next++;
    if (line.find(text) == std::string_view::npos || ++to->counts[index] <= counts_[index])
      continue;
    ++counts_[index];
    if (matches.count++ > 0) continue;
    matches.first = {now, std::string(shown)};
    matches.file = file;
  }
  if (file.empty() || !printed_.empty()) return;
  KeepLine(std::string(file) + ": " + std::string(shown), now,
           shuts_down_ ? &log_.process.shutdown_output : &written_);
}

}  // namespace gossamer::guest
