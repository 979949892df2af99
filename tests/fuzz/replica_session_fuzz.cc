// The replica's end of a replication connection: any bytes, in pieces, end in an error or a state
// that is the same for every way of cutting them.
//
// A payload that ends with a mark is the exception: the protocol lets nothing follow the mark
// before the replica has answered, so cuts there are part of what is said.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/base/check.h"
#include "core/replication/replica_session.h"

namespace gossamer {
namespace {

struct Outcome {
  bool ok = true;
  bool streaming = false;
  int64_t offset = 0;
  std::string out;
};

Outcome Run(std::string_view bytes, size_t piece, bool second_channel = false) {
  const ReplicationPosition position = {std::string(40, 'a'), 10};
  ReplicaSession session({.listening_port = 7000,
                          .position = position,
                          .dual_channel = second_channel,
                          .asks_for_offer = second_channel && piece % 2 == 0});
  Outcome outcome;
  while (!bytes.empty() && outcome.ok) {
    const absl::Status taken = session.Feed(bytes.substr(0, piece), &outcome.out);
    outcome.ok = taken.ok();
    GOSSAMER_CHECK(taken.ok() || !taken.message().empty());
    if (outcome.ok && session.awaits_offer()) outcome.out += session.Accept({position, 1});
    bytes.remove_prefix(std::min(piece, bytes.size()));
  }
  outcome.streaming = session.streaming();
  outcome.offset = session.position().offset;
  return outcome;
}

}  // namespace
}  // namespace gossamer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  const gossamer::Outcome whole = gossamer::Run(bytes, bytes.size() + 1);
  const gossamer::Outcome pieces = gossamer::Run(bytes, size_t{data[0]} + 1);
  gossamer::Run(bytes, size_t{data[0]} + 1, /*second_channel=*/true);
  if (bytes.find("$EOF:") != std::string_view::npos || !whole.ok) return 0;
  GOSSAMER_CHECK(pieces.ok && whole.streaming == pieces.streaming);
  GOSSAMER_CHECK(whole.offset == pieces.offset);
  return 0;
}
