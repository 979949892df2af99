// A SnapshotChannel is a replica's second connection in a dual-channel sync. The snapshot comes on
// it, while the first connection already carries the later commands.
//
// It asks for a snapshot, reports the offer, and reads on only once the primary has promised the
// commands that follow. So no data are replaced by a snapshot that could not be continued. SOURCE:
// Valkey 9.1, replication.c dualChannelFullSyncWithPrimary(). Thread safety: the DataLock is held.
#ifndef GOSSAMER_CORE_NODE_REPLICATION_SNAPSHOT_CHANNEL_H_
#define GOSSAMER_CORE_NODE_REPLICATION_SNAPSHOT_CHANNEL_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/node/environment/links.h"
#include "core/replication/replica_session.h"

namespace gossamer::server {

class SnapshotChannel final : private OutboundLink::Owner {
 public:
  // Its functions may close the channel.
  class Receiver {
   public:
    virtual void OnChannelAlive() = 0;
    virtual void OnOffer(const SnapshotOffer& offer) = 0;
    virtual bool HasRoomForSnapshot() const = 0;
    virtual void OnSnapshotBytes(std::string_view bytes) = 0;
    virtual void OnChannelRefused(const std::string& why) = 0;
    virtual void OnChannelLost(const std::string& why) = 0;

   protected:
    ~Receiver() = default;
  };

  // Both outlive the channel.
  SnapshotChannel(Dialer* dialer, Receiver* receiver) : dialer_(*dialer), receiver_(*receiver) {}

  // `options` are those of the first connection. After an error the channel has to be closed.
  absl::Status Open(const std::string& host, uint16_t port, ReplicaSession::Options options);
  void Close();
  bool open() const { return session_.has_value(); }
  // The primary is alive, and has not begun the snapshot.
  bool queued() const { return session_ && session_->queued(); }
  // Lets the snapshot through from now on. REQUIRES: there has been an offer.
  void Admit();
  bool admitted() const { return admitted_; }
  // To be called in every turn.
  void Step();

 private:
  void OnConnected() override;
  bool WantsInput() override;
  void OnBytes(std::string_view bytes) override;
  void OnWritable() override;
  void OnLost(const std::string& why) override;

  // Reports an early end of the connection, once the receiver has got through its bytes.
  void ReportLoss();
  bool offered() const { return session_ && session_->offer(); }
  bool HasRoom() const { return !offered() || (admitted_ && receiver_.HasRoomForSnapshot()); }

  Dialer& dialer_;
  Receiver& receiver_;
  std::unique_ptr<OutboundLink> link_;  // made on first use
  std::optional<ReplicaSession> session_;
  std::string out_;
  std::string lost_;  // why the connection ended between the offer and Admit
  bool admitted_ = false;
  bool reading_stopped_ = false;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_REPLICATION_SNAPSHOT_CHANNEL_H_
