// The part of Connection that releases replies and limits what waits for a client.
#include <algorithm>
#include <string>
#include <utility>

#include "core/base/check.h"
#include "core/node/clients/connection.h"

namespace gossamer::server {
namespace {

// Counting has the host report the write, which ordinary replies should not pay for.
constexpr size_t kLeastCountedBytes = size_t{16} << 10;

}  // namespace

size_t Connection::MostPushedBytes() const {
  // By default its class has no limit, and the server has no way to slow its stream down.
  constexpr size_t kMaxForMonitor = size_t{256} << 20;
  const size_t limit_bytes = MostReplyBytes();
  return session_.monitor && limit_bytes == SIZE_MAX ? kMaxForMonitor : limit_bytes;
}

void Connection::Append(std::string_view bytes, const std::shared_ptr<const std::string>& shared) {
  if (closed_) return;
  // One script can publish without end. Flush closes the connection, as the caller may be
  // going through the subscribers.
  if (waiting() > MostPushedBytes()) session_.over_reply_limit = true;
  // AdmitNewOutput would refuse it, but only after every receiver has got a copy.
  if (bytes.size() >= kLeastCountedBytes && !session_.replica && !MayHoldMoreOutput()) {
    session_.over_reply_limit = true;
  }
  // Keyspace notifications reveal writes, which are logged after the event.
  const bool may_be_event = data_.options.key_events != 0 && session_.subscription_count() != 0;
  if (data_.commit.serving() && may_be_event && data_.commit.refusal.empty()) {
    session_.reply_condition.offset = ReplyCondition::kLogEnd;
  }
  if (!session_.over_reply_limit) {
    out_.text() += bytes;
    if (shared != nullptr) out_.Share(*shared, shared);
    session_.over_reply_limit = !AdmitNewOutput();
  }
  socket_.Wake();
}

bool Connection::CountNewOutput() {
  if (table_.MostClientBytes() == SIZE_MAX || session_.replica || closed_) return false;
  if (waiting() < kLeastCountedBytes) return false;
  session_.output_bytes = std::max(session_.output_bytes, waiting());
  own_output_bytes_ = std::max(own_output_bytes_, OwnWaiting());
  table_.shared_.Add(&held_, &references_);
  table_.shared_.Add(&out_, &references_);
  counted_output_ = true;
  UpdateMemory();
  return true;
}

bool Connection::MayHoldMoreOutput() const {
  return session_.no_evict || table_.memory_bytes() / 2 <= table_.MostClientBytes();
}

bool Connection::AdmitNewOutput() { return !CountNewOutput() || MayHoldMoreOutput(); }

void Connection::EndForLongReply() {
  const size_t limit_bytes = MostReplyBytes();
  if (limit_bytes != Limit().hard_bytes && limit_bytes != SIZE_MAX) {
    return table_.Evict(&session_, limit_bytes);
  }
  out_.Truncate(0);
  EndForOutput("hard");
}

void Connection::Release(std::optional<Instant>* now) {
  if (closed_) return;
  if (session_.over_reply_limit) return EndForLongReply();
  reports_writes_ =
      !outgoing_.empty() || blocked_bytes_ != 0 || session_.closing || paused_ || !wants_input();
  // Output that has been counted has to be taken off again.
  reports_writes_ |= counted_output_;
  if (!outgoing_.empty()) return;
  if (!session_.reply_condition.none() || !held_.empty()) return ReleaseCommitted(now);
  if (CheckLease(now)) std::swap(outgoing_, out_);
}

bool Connection::CheckLease(std::optional<Instant>* now) {
  const Instant lease_end = std::exchange(session_.replies_lease_end, kNever);
  if (lease_end == kNever || out_.empty()) return true;
  if (!*now) *now = table_.env_.clock.Read().mono;
  if (**now >= lease_end) table_.TakeRenewal();
  if (LeaseCovers(data_, lease_end, **now)) return true;
  table_.log_.Warning(
      {DataEventType::kLeaseExpiredBeforeReply},
      "Closing client because the lease expired before its reply was sent: " + session_.address);
  Close();
  return false;
}

void Connection::ReleaseCommitted(std::optional<Instant>* now) {
  GOSSAMER_CHECK(outgoing_.empty());
  if (!*now) *now = table_.env_.clock.Read().mono;
  // Most reads need not wait. This way they do not use a third buffer.
  if (held_.empty() && !out_.empty() && data_.commit.Passes(session_.reply_condition, **now)) {
    GOSSAMER_CHECK(session_.reply_condition.offset <= data_.commit.committed);
    session_.reply_condition = {};
    session_.replies_lease_end = kNever;
    return std::swap(outgoing_, out_);
  }
  const auto hold = [&] {
    if (!held_.empty() || out_.empty()) return;
    std::swap(held_, out_);
    held_for_ = std::exchange(session_.reply_condition, {});
    held_for_.offset = std::min(held_for_.offset, data_.log.end());
    held_since_ = **now;
    // The condition is the stronger proof.
    session_.replies_lease_end = kNever;
  };
  hold();
  if (held_.empty()) return;
  if (data_.commit.Passes(held_for_, **now)) {
    GOSSAMER_CHECK(held_for_.offset <= data_.commit.committed);
    std::swap(outgoing_, held_);
    hold();
    if (held_.empty()) return;
    // OnWritten asks for another flush, which finds out whether these have to wait.
    reports_writes_ = true;
  } else if (!std::exchange(at_gate_, true)) {
    table_.at_gate_.push_back(this);
  }
}

void Connection::OnWritten() {
  if (closed_) return;
  blocked_bytes_ = outgoing_.size();
  blocked_shared_bytes_ = outgoing_.shared_bytes();
  retained_bytes_ = outgoing_.text().size() + outgoing_.shared_bytes() - blocked_bytes_;
  reports_writes_ = blocked_bytes_ != 0;
  if (waiting() < session_.output_bytes) active_at_ = data_.now.mono;
  CountOutput();
  if (blocked_bytes_ != 0) return TooMuchOutput() ? EndForOutput("hard") : CountMemory();
  // ClientTable::WakeCommitted goes on from here.
  if (at_gate_) return CountMemory();
  if (session_.closing && waiting() == 0) return Close();
  // It may have stopped because of what waited.
  if (std::exchange(paused_, false) || (session_.input_bytes != 0 && MayRead())) runnable_ = true;
  if (waiting() != 0) socket_.Wake();
  CountMemory();
}

void Connection::CountOutput() {
  const size_t bytes = session_.output_bytes = waiting();
  own_output_bytes_ = OwnWaiting();
  size_t blocks = 0;
  for (ReplyBuffer* buffer : {&outgoing_, &held_, &out_}) {
    if (buffer->shared_bytes() == 0 || session_.replica) continue;
    table_.shared_.Add(buffer, &references_);
    blocks += buffer->counted_blocks();
  }
  table_.shared_.Release(blocks, &references_);
  const bool much = blocks != 0 || (bytes >= kLeastCountedBytes && !session_.replica);
  counted_output_ = much || (counted_output_ && bytes != 0);
  // The seconds begin again however shortly it was below the limit.
  if (bytes <= Limit().soft_bytes) over_since_ = 0;
}

// How far a replica may stay behind is for its feed to say.
bool Connection::TooMuchOutput() const {
  const OutputLimit& limit = Limit();
  return limit.hard_bytes != 0 && waiting() > limit.hard_bytes && !session_.replica;
}

void Connection::EndForOutput(const std::string& which) {
  ++table_.stats_.output_limit_closed;
  table_.log_.Warning({DataEventType::kOutputLimitExceeded, EventVariant(TooMuchOutput())},
                      "Client id=" + std::to_string(session_.id) + " addr=" + session_.address +
                          " closed for overcoming of output buffer limits (" + which + ")");
  Close();
}

void Connection::CheckLimits() {
  if (session_.replica) return;
  const OutputLimit& limit = Limit();
  const bool over = limit.soft_bytes != 0 && session_.output_bytes > limit.soft_bytes;
  over_since_ = over ? over_since_ + 1 : 0;
  if (over && over_since_ > limit.soft_s) return EndForOutput("soft");
  const int64_t idle_s = table_.config_.idle_timeout_s;
  const bool waits = session_.wait != Session::Wait::kNothing ||
                     session_.subscription_count() != 0 || session_.monitor;
  const Duration idle = data_.now.mono - std::max(session_.last_command, active_at_);
  if (idle_s != 0 && !waits && idle > Seconds(idle_s)) {
    table_.log_.Write(LogLevel::kVerbose, "Closing idle client");
    Close();
  }
}

}  // namespace gossamer::server
