#include "core/node/replication/snapshot_channel.h"

#include <utility>

#include "core/base/check.h"

namespace gossamer::server {

absl::Status SnapshotChannel::Open(const std::string& host, uint16_t port,
                                   ReplicaSession::Options options) {
  GOSSAMER_CHECK(!open());
  options.asks_for_offer = true;
  options.sink = nullptr;
  options.sync_copy.clear();
  session_.emplace(options);
  if (link_ == nullptr) link_ = dialer_.NewLink(this);
  return link_->Open(host, port);
}

void SnapshotChannel::Close() {
  if (!open()) return;
  link_->Close();
  session_.reset();
  out_.clear();
  lost_.clear();
  admitted_ = reading_stopped_ = false;
}

void SnapshotChannel::Admit() {
  GOSSAMER_CHECK(offered());
  admitted_ = true;
  if (const std::string early = session_->TakeRest(); !early.empty())
    receiver_.OnSnapshotBytes(early);
  ReportLoss();
}

void SnapshotChannel::ReportLoss() {
  if (!lost_.empty() && HasRoom()) receiver_.OnChannelLost(std::exchange(lost_, {}));
}

void SnapshotChannel::Step() {
  ReportLoss();
  if (!reading_stopped_ || !HasRoom()) return;
  reading_stopped_ = false;
  link_->ResumeReading();
}

void SnapshotChannel::OnConnected() {
  out_ = session_->Hello();
  OnWritable();
}

bool SnapshotChannel::WantsInput() {
  reading_stopped_ = !HasRoom();
  return !reading_stopped_;
}

void SnapshotChannel::OnBytes(std::string_view bytes) {
  receiver_.OnChannelAlive();
  if (admitted_) return receiver_.OnSnapshotBytes(bytes);
  const bool was_offered = offered();
  if (const absl::Status taken = session_->Feed(bytes, &out_); !taken.ok())
    return receiver_.OnChannelRefused(std::string(taken.message()));
  if (!offered()) return OnWritable();
  if (!was_offered) receiver_.OnOffer(SnapshotOffer(*session_->offer()));
}

void SnapshotChannel::OnWritable() {
  if (out_.empty()) return;
  const absl::StatusOr<size_t> put = link_->Write(out_);
  if (!put.ok()) return receiver_.OnChannelLost(std::string(put.status().message()));
  out_.erase(0, *put);
}

void SnapshotChannel::OnLost(const std::string& why) {
  if (!offered() || admitted_) return receiver_.OnChannelLost(why);
  // A primary closes the connection after a snapshot, all of which may have come with the offer.
  link_->Close();
  reading_stopped_ = false;
  lost_ = why.empty() ? "closed" : why;
}

}  // namespace gossamer::server
