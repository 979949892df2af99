#include "core/replication/replication_log.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "core/base/check.h"
#include "core/base/crc64.h"
#include "core/replication/stored_position.h"

namespace gossamer {
namespace {

// Returns `<mark><number>\r\n` in *room.
std::string_view NumberLine(char mark, uint64_t number, std::array<char, 24>* room) {
  (*room)[0] = mark;
  char* end = std::to_chars(room->data() + 1, room->data() + room->size(), number).ptr;
  *end++ = '\r';
  *end++ = '\n';
  return {room->data(), static_cast<size_t>(end - room->data())};
}

}  // namespace

void ReplicationLog::Deactivate() {
  active_ = false;
  plain_end_ = -1;
  first_.clear();
  transaction_open_ = false;
  blocks_.clear();
  automatic_ends_.clear();
  kept_ = 0;
  history_ = HistoryChecksum::From(end_);
}

void ReplicationLog::AppendPlain(std::initializer_list<std::string_view> words) {
  if (!active_) return;
  plain_begin_ = last_write_end();
  AppendWords({words.begin(), words.size()});
  plain_end_ = end_;
}

void ReplicationLog::Append(std::string_view bytes) {
  if (!active_) return;
  end_ += static_cast<int64_t>(bytes.size());
  kept_ += bytes.size();
  while (!bytes.empty()) {
    if (blocks_.empty() || blocks_.back().size() == kBlockBytes) {
      blocks_.emplace_back().reserve(kBlockBytes);
    }
    std::string& block = blocks_.back();
    const size_t taken = std::min(bytes.size(), kBlockBytes - block.size());
    block.append(bytes.substr(0, taken));
    bytes.remove_prefix(taken);
  }
}

void ReplicationLog::AppendWords(std::span<const std::string_view> words) {
  std::array<char, 24> room{};
  Append(NumberLine('*', words.size(), &room));
  for (const std::string_view word : words) {
    Append(NumberLine('$', word.size(), &room));
    Append(word);
    Append("\r\n");
  }
}

void ReplicationLog::Append(uint32_t database, std::span<const std::string_view> words) {
  if (!active_) return;
  if (transactions_ != 0 && !transaction_open_) {
    if (first_.empty()) {
      first_.assign(words.begin(), words.end());
      first_database_ = database;
      return;
    }
    OpenTransaction();
  }
  AppendNow(database, words);
}

void ReplicationLog::AppendAutomatic(uint32_t database, std::span<const std::string_view> words) {
  Append(database, words);
  if (active_ && transactions_ == 0) automatic_ends_.push_back(end_);
}

bool ReplicationLog::IsAutomatic(int64_t command_end) const {
  return std::ranges::binary_search(automatic_ends_, command_end);
}

void ReplicationLog::OpenTransaction() {
  GOSSAMER_CHECK(transactions_ != 0);
  if (!active_ || std::exchange(transaction_open_, true)) return;
  const std::array<std::string_view, 1> multi = {"MULTI"};
  AppendWords(multi);
  AppendFirst();
}

void ReplicationLog::AppendNow(uint32_t database, std::span<const std::string_view> words) {
  if (std::exchange(database_, database) != database) {
    const std::string number = std::to_string(database);
    const std::array<std::string_view, 2> select = {"SELECT", number};
    AppendWords(select);
  }
  AppendWords(words);
}

void ReplicationLog::AppendFirst() {
  const std::vector<std::string> first = std::exchange(first_, {});
  if (first.empty()) return;
  AppendNow(first_database_, std::vector<std::string_view>(first.begin(), first.end()));
}

void ReplicationLog::EndTransaction() {
  GOSSAMER_CHECK(transactions_ != 0);
  if (--transactions_ == 0) CloseTransaction();
}

bool ReplicationLog::ForgetTransaction() {
  if (transactions_ == 0 || (first_.empty() && end_ == transaction_begin_)) return false;
  GOSSAMER_CHECK(transaction_begin_ >= begin() && transaction_begin_ <= end_);
  history_ = HistoryAt(transaction_begin_);
  first_.clear();
  transaction_open_ = false;
  database_ = kNoDatabase;
  auto left = static_cast<size_t>(end_ - transaction_begin_);
  end_ = transaction_begin_;
  plain_end_ = -1;
  kept_ -= left;
  while (left > 0) {
    std::string& last = blocks_.back();
    const size_t taken = std::min(left, last.size());
    last.resize(last.size() - taken);
    left -= taken;
    if (last.empty()) blocks_.pop_back();
  }
  return true;
}

void ReplicationLog::CloseTransaction() {
  AppendFirst();
  if (!std::exchange(transaction_open_, false)) return;
  const std::array<std::string_view, 1> exec = {"EXEC"};
  AppendWords(exec);
}

int64_t ReplicationLog::SharedWith(std::string_view id) const {
  if (id == id_) return end_;
  const auto found = std::ranges::find(ancestors_, id, &Ancestor::id);
  return found == ancestors_.end() ? -1 : std::min(found->end, end_);
}

bool ReplicationLog::CanContinue(std::string_view id, int64_t offset) const {
  return active_ && offset >= begin() && offset <= SharedWith(id);
}

std::vector<std::string> ReplicationLog::OtherIds() const {
  std::vector<std::string> ids = IdsUpTo(end_);
  ids.insert(ids.begin(), id_);
  std::erase(ids, id_to_follow());
  return ids;
}

std::vector<std::string> ReplicationLog::IdsUpTo(int64_t offset) const {
  std::vector<std::string> ids;
  for (const Ancestor& one : ancestors_) {
    if (one.end >= offset && one.id != id_) ids.push_back(one.id);
  }
  return ids;
}

std::string_view ReplicationLog::From(int64_t offset) const {
  if (offset == end_) return {};
  GOSSAMER_CHECK(offset >= begin() && offset < end_);
  // Bytes of the first block that were dropped are counted, too, as blocks are dropped whole.
  const auto at = static_cast<size_t>(offset - begin());
  return std::string_view(blocks_[at / kBlockBytes]).substr(at % kBlockBytes);
}

std::string ReplicationLog::Copy(int64_t offset, size_t most_bytes) const {
  std::string bytes;
  while (bytes.size() < most_bytes && offset + std::ssize(bytes) < end_) {
    bytes += From(offset + std::ssize(bytes)).substr(0, most_bytes - bytes.size());
  }
  return bytes;
}

HistoryChecksum ReplicationLog::Extended(HistoryChecksum history, int64_t end) const {
  while (history.end < end)
    history.Append(From(history.end).substr(0, static_cast<size_t>(end - history.end)));
  return history;
}

HistoryChecksum ReplicationLog::HistoryAt(int64_t offset) const {
  GOSSAMER_CHECK(offset >= begin() && offset <= end_);
  if (offset >= history_.end) return Extended(history_, offset);
  if (offset <= history_.begin) return HistoryChecksum::From(offset);
  const uint64_t later = Extended(HistoryChecksum::From(offset), history_.end).crc;
  return {history_.begin, offset,
          Crc64Before(history_.crc, later, static_cast<uint64_t>(history_.end - offset))};
}

bool ReplicationLog::Contradicts(const HistoryChecksum& other) const {
  return other.begin == history_.begin && other.end >= begin() && other.end <= end_ &&
         other != HistoryAt(other.end);
}

void ReplicationLog::AdoptHistory(const std::optional<HistoryChecksum>& history) {
  if (history && history->end >= begin() && history->end <= end_) history_ = *history;
}

void ReplicationLog::Trim(uint64_t backlog_bytes, int64_t needed) {
  // A CRC is fastest over long pieces that are still in the CPU cache.
  constexpr int64_t kChecksumBytes = 4096;
  if (end_ - history_.end >= kChecksumBytes) history_ = HistoryAt(end_);
  while (kept_ > backlog_bytes + kBlockBytes && blocks_.size() > 1 &&
         begin() + static_cast<int64_t>(kBlockBytes) <= needed) {
    GOSSAMER_CHECK(blocks_.front().size() == kBlockBytes);
    if (std::cmp_less(history_.end - begin(), kBlockBytes)) history_ = HistoryAt(end_);
    blocks_.pop_front();
    kept_ -= kBlockBytes;
    automatic_ends_.erase(automatic_ends_.begin(),
                          std::ranges::upper_bound(automatic_ends_, begin()));
  }
}

void ReplicationLog::Remember(const std::string& id, int64_t end) {
  constexpr size_t kMostAncestors = 16;
  std::erase_if(ancestors_, [&id](const Ancestor& one) { return one.id == id; });
  if (ancestors_.size() == kMostAncestors) ancestors_.erase(ancestors_.begin());
  ancestors_.push_back({id, end});
  AddToLineage({id, end});
}

void ReplicationLog::AddToLineage(const Ancestor& ancestor) {
  std::erase_if(lineage_, [&](const Ancestor& one) { return one.id == ancestor.id; });
  if (lineage_.size() == kLongestLineage) lineage_.erase(lineage_.begin());
  lineage_.push_back(ancestor);
}

void ReplicationLog::SetLineage(const std::vector<Ancestor>& lineage) {
  lineage_.clear();
  for (const Ancestor& one : lineage) AddToLineage(one);
}

void ReplicationLog::Equate(const std::string& one, const std::string& other, int64_t offset) {
  const int64_t shared = std::min(std::max(SharedWith(one), SharedWith(other)), offset);
  for (const std::string& id : {one, other}) {
    if (!id.empty() && SharedWith(id) < shared) Remember(id, shared);
  }
}

void ReplicationLog::Fork(std::string id) {
  CloseTransaction();
  // A full sync may have moved the end back.
  for (Ancestor& one : ancestors_) one.end = std::min(one.end, end_);
  Remember(id_, end_);
  former_id_ = std::exchange(id_, std::move(id));
  former_end_ = end_ + 1;
  database_ = kNoDatabase;
}

void ReplicationLog::Adopt(std::string id, int64_t end) {
  if (id != id_) {
    IsSameHistory(id_, id) ? AddToLineage({id_, end_}) : lineage_.clear();
    if (end != end_ || !CanContinue(id, end)) ancestors_.clear();
    for (Ancestor& one : ancestors_) one.end = std::min(one.end, end_);
    former_id_.clear();
    former_end_ = -1;
  }
  id_ = std::move(id);
  database_ = kNoDatabase;
  plain_end_ = -1;
  if (end == end_) return;
  end_ = end;
  blocks_.clear();
  automatic_ends_.clear();
  kept_ = 0;
  history_ = HistoryChecksum::From(end_);
}

std::string ReplicationLog::CheckInvariants() const {
  const size_t bytes =
      blocks_.empty() ? 0 : (blocks_.size() - 1) * kBlockBytes + blocks_.back().size();
  if (bytes != kept_) return "the replication log miscounts the bytes of its blocks";
  if (!active_ && kept_ != 0) return "an inactive replication log keeps bytes";
  if (begin() < 0) return "the replication log begins at a negative offset";
  if (history_.end < begin() || history_.end > end_)
    return "the checksum of the replication log ends outside of it";
  if (former_id_.empty() != (former_end_ == -1)) {
    return "the replication log has only one of a former ID and its end";
  }
  if (transactions_ == 0 && has_unfinished_writes()) {
    return "the replication log has an unfinished transaction that nothing will end";
  }
  return "";
}

}  // namespace gossamer
