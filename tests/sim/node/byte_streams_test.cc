// What a process can rely on from the simulated TCP of client ports.
#include "sim/node/byte_streams.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace gossamer::sim {
namespace {

// Two machines 1 ms apart, whose addresses are their numbers.
class TwoMachines final : public Servers {
 public:
  size_t size() const override { return 2; }
  const ClusterNode* node(uint32_t /*node*/) const override { return nullptr; }
  bool host_up(uint32_t node) const override { return up[node]; }
  Instant ReadyAt(uint32_t /*node*/) const override { return kNever; }
  Now NowOf(uint32_t /*node*/) const override { return {}; }
  bool disk_full(uint32_t /*node*/) const override { return false; }
  Instant SyncedAt(uint32_t /*node*/) const override { return {}; }
  uint32_t IndexOf(NodeKey /*key*/) const override { return kNoServer; }
  uint32_t NodeAt(std::string_view /*address*/) const override { return kNoServer; }
  uint32_t SourceOf(uint32_t /*node*/) const override { return kNoServer; }
  bool Reachable(uint32_t a, uint32_t b) const override { return !cut && up[a] && up[b]; }
  Duration Latency(uint32_t /*from*/, uint32_t /*to*/, uint32_t /*bits*/) const override {
    return Millis(1);
  }

  bool cut = false;
  bool up[2] = {true, true};
};

// Writes all of `unsent` and reads all that comes, as its socket allows.
class End final : public Socket::Owner {
 public:
  explicit End(const EventQueue* queue) : queue_(*queue) {}
  ~End() = default;

  void Take(SocketPtr taken) {
    socket = std::move(taken);
    socket->set_owner(this);
  }
  void OnSocketEvent() override {
    if (socket->state() == Socket::State::kOpen && !unsent.empty()) {
      unsent.erase(0, socket->Write(unsent, queue_.now() + lag));
    }
    if (reads && !socket->input().empty()) {
      pieces.insert(socket->input().size());
      received += socket->input();
      socket->Consume(socket->input().size());
      last_received = queue_.now();
    }
    if (socket->ended() && ended_at == kNever) ended_at = queue_.now();
  }
  void Send(const std::string& bytes) {
    unsent += bytes;
    OnSocketEvent();
  }

  SocketPtr socket;
  std::string unsent;
  std::string received;
  std::set<size_t> pieces;
  Duration lag;
  bool reads = true;
  Instant last_received;
  Instant ended_at = kNever;

 private:
  const EventQueue& queue_;
};

class ByteStreamsTest : public testing::Test {
 protected:
  ByteStreamsTest() {
    streams_.Listen(1, [this](SocketPtr socket) { server_.Take(std::move(socket)); });
  }

  void RunFor(Duration length) {
    bool over = false;
    scheduler_.At(queue_.now() + length, [&over] { over = true; });
    for (TimedEvent event; !over && queue_.Pop(&event);) scheduler_.Handle(event);
  }
  void Connect() { client_.Take(streams_.ConnectAtOnce(0, 1)); }

  TwoMachines machines_;
  EventQueue queue_{2};
  Scheduler scheduler_{&queue_, 60};
  ByteStreams streams_{1, &machines_, &scheduler_};
  End client_{&queue_};
  End server_{&queue_};
};

TEST_F(ByteStreamsTest, BytesArriveWholeAndInOrderThroughASmallBuffer) {
  streams_.set_buffer_bytes(100);
  Connect();
  std::string text;
  for (int i = 0; i < 5000; ++i) text += std::to_string(i);
  client_.Send(text);
  RunFor(Seconds(10));
  EXPECT_EQ(server_.received, text);
  EXPECT_EQ(*server_.pieces.rbegin(), 100u);
  EXPECT_GT(server_.pieces.size(), 10u);
}

TEST_F(ByteStreamsTest, APeerThatDoesNotReadStopsTheWriter) {
  streams_.set_buffer_bytes(100);
  Connect();
  server_.reads = false;
  client_.Send(std::string(250, 'x'));
  RunFor(Seconds(1));
  EXPECT_EQ(client_.unsent.size(), 150u);
  server_.socket = nullptr;
  RunFor(Seconds(1));
  EXPECT_EQ(client_.socket->state(), Socket::State::kFailed);
}

TEST_F(ByteStreamsTest, ConnectingTakesARoundTripAndCanBeRefused) {
  client_.Take(streams_.Connect(0, 1));
  client_.Send("a");
  RunFor(Seconds(1));
  EXPECT_EQ(server_.last_received, Instant{} + Millis(3));
  server_.Take(streams_.Connect(1, 0));
  server_.ended_at = kNever;
  RunFor(Seconds(1));
  EXPECT_EQ(server_.ended_at, Instant{} + Millis(1002));
}

TEST_F(ByteStreamsTest, ConnectingOverABlockedPathEndsWithTheKernelsLimit) {
  machines_.cut = true;
  client_.Take(streams_.Connect(0, 1));
  RunFor(Seconds(200));
  EXPECT_EQ(client_.ended_at, Instant{} + kTcpConnectLimit);
}

TEST_F(ByteStreamsTest, ABlockedSegmentIsRetransmittedWithBackoff) {
  Connect();
  machines_.cut = true;
  client_.Send("a");
  RunFor(Seconds(2));
  machines_.cut = false;
  RunFor(Seconds(10));
  // After 0.2, 0.6, 1.4 and 3 s.
  EXPECT_EQ(server_.last_received, Instant{} + Millis(3001));
}

TEST_F(ByteStreamsTest, ABlackholeHoldsOnlyTheConnectionsThatExist) {
  Connect();
  streams_.Blackhole(7, [](uint32_t /*a*/, uint32_t /*b*/) { return true; });
  client_.Send("old");
  RunFor(Seconds(1));
  EXPECT_EQ(server_.received, "");
  Connect();
  client_.Send("new");
  RunFor(Seconds(1));
  EXPECT_EQ(server_.received, "new");
}

TEST_F(ByteStreamsTest, AProcessThatDiesLosesWhatItHadNotSent) {
  Connect();
  server_.lag = Millis(100);
  server_.Send("a");
  RunFor(Millis(150));
  server_.Send("b");
  RunFor(Millis(50));
  streams_.DropUnsent(server_.socket.get());
  server_.socket = nullptr;
  RunFor(Seconds(1));
  EXPECT_EQ(client_.received, "a");
  EXPECT_EQ(client_.ended_at, Instant{} + Millis(201));
}

TEST_F(ByteStreamsTest, ALostMachineIsNoticedOnlyWhenItIsBack) {
  Connect();
  server_.socket = nullptr;
  machines_.up[1] = false;
  streams_.LoseMachine(1);
  RunFor(Seconds(10));
  EXPECT_EQ(client_.ended_at, kNever);
  machines_.up[1] = true;
  RunFor(Seconds(10));
  EXPECT_EQ(client_.socket->state(), Socket::State::kFailed);
}

}  // namespace
}  // namespace gossamer::sim
