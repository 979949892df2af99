// Node lines: the grammar that nodes.conf and CLUSTER NODES share, as tables and as a writer.
//
// SOURCE: core/bus/WIRE.md 5, 9 and 10.
#ifndef GOSSAMER_CORE_CLUSTER_TEXT_NODE_LINE_H_
#define GOSSAMER_CORE_CLUSTER_TEXT_NODE_LINE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/bus/types.h"
#include "core/cluster/text/nodes_conf.h"

namespace gossamer {

struct FlagText {
  uint16_t bit = 0;
  std::string_view text;
};

// The flags that have a text, in the order in which they are written.
inline constexpr std::array<FlagText, 8> kFlagTexts = {{
    {flag::kMyself, "myself"},
    {flag::kPrimary, "master"},
    {flag::kReplica, "slave"},
    {flag::kPfail, "fail?"},
    {flag::kFail, "fail"},
    {flag::kHandshake, "handshake"},
    {flag::kNoAddr, "noaddr"},
    {flag::kNoFailover, "nofailover"},
}};
inline constexpr std::string_view kNoFlags = "noflags";

inline constexpr uint16_t kTextFlags = flag::kMyself | flag::kPrimary | flag::kReplica |
                                       flag::kPfail | flag::kFail | flag::kHandshake |
                                       flag::kNoAddr | flag::kNoFailover;

// The fields that nodes.conf adds to an address, by index. They are written from the last to the
// first.
enum class AuxField : uint8_t {
  kShardId,
  kNodename,
  kTcpPort,
  kTlsPort,
  kClientIpv4,
  kClientIpv6,
  kClientTcpPort,
  kClientTlsPort,
  kAvailabilityZone,
  kReplicaPriority,
};

// No host name, name for humans or zone may be longer.
inline constexpr size_t kMaxPlainText = 255;
// True when `text` can stand as a host name or a field's value without changing how the line is
// read.
bool IsPlainText(std::string_view text);
// True when `text` can stand as the address before the port in the same way.
bool IsPlainIp(std::string_view text);

// The node's slots, such as "0-5460 [93-<-...]", each with a blank before it. Empty without slots.
std::string SlotsText(const NodesConfNode& node);
// Appends the node's line without its end. Without the added fields it is a line of CLUSTER NODES.
void AppendNodeLine(const NodesConfNode& node, const NodesConfFormat& format, std::string* out);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_CLUSTER_TEXT_NODE_LINE_H_
