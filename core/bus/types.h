// The vocabulary of the cluster bus: message types, flag bits, addresses.
//
// These are values of the wire; nothing here depends on a node's state. SOURCE: core/bus/WIRE.md 1,
// 4, 5 and 6.
#ifndef GOSSAMER_CORE_BUS_TYPES_H_
#define GOSSAMER_CORE_BUS_TYPES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "core/base/enum_names.h"

namespace gossamer {

enum class MessageType : uint16_t {
  kPing = 0,
  kPong = 1,
  kMeet = 2,
  kFail = 3,
  kPublish = 4,
  kAuthRequest = 5,
  kAuthAck = 6,
  kUpdate = 7,
  kMfStart = 8,
  kModule = 9,
  kPublishShard = 10,
  kAuthNack = 11,
};
inline constexpr size_t kMessageTypes = kCount<MessageType>;

// Why a voter refuses its vote in an AUTH_NACK. A peer may send other values.
enum class NackReason : uint8_t {
  kNotSafe = 1,
  kOldEpoch = 2,
  kAlreadyVoted = 3,
  kCandidateIsPrimary = 4,
  kNoPrimary = 5,
  kPrimaryUp = 6,
  kStaleConfig = 7,
};

// The name of `type` in CLUSTER INFO's counters ("auth-req"), or "unknown".
std::string_view MessageTypeName(MessageType type);

constexpr bool IsHeartbeat(MessageType type) { return type <= MessageType::kMeet; }

// Bits of a node's flag word, as in the header and in gossip entries. kMeet and kMigrateTo mean
// something to their sender alone and travel because the word is copied whole. SOURCE:
// core/bus/WIRE.md 5.
namespace flag {
inline constexpr uint16_t kPrimary = 0x0001;
inline constexpr uint16_t kReplica = 0x0002;
inline constexpr uint16_t kPfail = 0x0004;
inline constexpr uint16_t kFail = 0x0008;
inline constexpr uint16_t kMyself = 0x0010;
inline constexpr uint16_t kHandshake = 0x0020;
inline constexpr uint16_t kNoAddr = 0x0040;
inline constexpr uint16_t kMeet = 0x0080;
inline constexpr uint16_t kMigrateTo = 0x0100;
inline constexpr uint16_t kNoFailover = 0x0200;
inline constexpr uint16_t kExtensions = 0x0400;
inline constexpr uint16_t kLightPublish = 0x0800;
inline constexpr uint16_t kLightModule = 0x1000;  // also: tolerates repeated MEETs
inline constexpr uint16_t kMyPrimaryFail = 0x2000;
inline constexpr uint16_t kVoteNacks = 0x4000;  // it reads AUTH_NACK
}  // namespace flag

// Bits of mflags[0]. SOURCE: core/bus/WIRE.md 6.
namespace mflag {
inline constexpr uint8_t kPaused = 0x01;
inline constexpr uint8_t kForceAck = 0x02;
inline constexpr uint8_t kExtData = 0x04;
}  // namespace mflag

// Gossamer's use of the two other bytes of mflags, which the releases send as zero and do not read:
// a number, and bits. SOURCE: core/bus/WIRE.md 6.
namespace signal_byte {
inline constexpr size_t kNumber = 1;
inline constexpr size_t kBits = 2;
}  // namespace signal_byte
namespace signal_bit {
inline constexpr uint8_t kLeases = 0x01;     // any message: the sender knows leases and these bits
inline constexpr uint8_t kGranted = 0x02;    // PONG: the lease that was asked for is granted
inline constexpr uint8_t kBrief = 0x04;      // PING: the answer needs no more gossip than the least
inline constexpr uint8_t kAlarm = 0x08;      // PONG: the sender's primary has fallen silent
inline constexpr uint8_t kAutomatic = 0x10;  // AUTH_REQUEST: no operator asked for this failover
inline constexpr uint8_t kPlanned = 0x20;   // AUTH_REQUEST: the primary has agreed to this failover
inline constexpr uint8_t kResuming = 0x40;  // PING: the primary has given up a planned failover
inline constexpr uint8_t kTakeOver = 0x80;  // PING: the primary asks this replica to replace it
}  // namespace signal_bit

// Bits of Header::status, which describe the sender. SOURCE: core/bus/WIRE.md 6.
namespace status_bit {
inline constexpr uint8_t kElected = 0x01;      // primary: it won its config epoch in an election
inline constexpr uint8_t kUnconfirmed = 0x02;  // voter: it cannot rule out that it was replaced
inline constexpr uint8_t kEmpty = 0x04;        // replica: it has neither keys nor functions
inline constexpr uint8_t kUnsynced = 0x08;     // replica: it has none of its primary's data
inline constexpr uint8_t kHoldsTerm = 0x10;    // primary: it serves with synchronous replication
inline constexpr uint8_t kFences = 0x20;     // any node: it supports fences and the following bits
inline constexpr uint8_t kCandidate = 0x40;  // it is collecting binding votes
inline constexpr uint8_t kBlocked = 0x80;    // candidate, in a PING: the receiver is to withdraw
}  // namespace status_bit

// The 46 bytes of an IP text field, exactly as on the wire: NUL padded, possibly without NUL in
// hostile input.
struct IpText {
  static constexpr size_t kBytes = 46;
  std::array<char, kBytes> bytes{};

  // Truncates to 45 characters, so that a NUL always follows.
  static IpText From(std::string_view text) {
    IpText ip;
    std::memcpy(ip.bytes.data(), text.data(), text.size() < kBytes ? text.size() : kBytes - 1);
    return ip;
  }
  // Up to the first NUL, at most 45 characters.
  std::string_view view() const { return {bytes.data(), strnlen(bytes.data(), kBytes - 1)}; }
  bool empty() const { return bytes[0] == '\0'; }
  friend bool operator==(const IpText& a, const IpText& b) {
    return std::memcmp(a.bytes.data(), b.bytes.data(), kBytes) == 0;
  }
};

// Where a node is reached. `port` is the sender's primary client port (TLS when it runs
// tls-cluster), `pport` the other client port or 0, `cport` the bus port.
struct Endpoint {
  IpText ip;
  uint16_t port = 0;
  uint16_t pport = 0;
  uint16_t cport = 0;

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BUS_TYPES_H_
