// BusCounters are the host's adjustments to the message counters of CLUSTER INFO.
//
// The node counts the messages that it understood, since it began. Operators also want those that
// were refused, and a reset by CONFIG RESETSTAT. Thread safety: none.
#ifndef GOSSAMER_CORE_NODE_MEMBER_BUS_COUNTERS_H_
#define GOSSAMER_CORE_NODE_MEMBER_BUS_COUNTERS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace gossamer::server {

class BusCounters {
 public:
  // Counts a frame that the node has not, by the type that it claims.
  void CountReceived(uint16_t type);
  // Resets the counters. Here and below, `info` is the node's own CLUSTER INFO text.
  void Reset(std::string_view info);
  // Returns the text that clients get.
  std::string Shown(std::string_view info) const;

 private:
  std::map<std::string, int64_t, std::less<>> added_;  // adjustment by field name
};

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_NODE_MEMBER_BUS_COUNTERS_H_
