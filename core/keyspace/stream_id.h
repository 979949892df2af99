// A StreamId names an entry of a stream: a time in Unix milliseconds, and a number among the
// entries of that time. Thread safety: values.
#ifndef GOSSAMER_CORE_KEYSPACE_STREAM_ID_H_
#define GOSSAMER_CORE_KEYSPACE_STREAM_ID_H_

#include <compare>
#include <cstdint>
#include <optional>
#include <string>

namespace gossamer {

struct StreamId {
  uint64_t ms = 0;
  uint64_t sequence = 0;

  static constexpr StreamId Max() { return {UINT64_MAX, UINT64_MAX}; }

  // These return the adjacent ID, or nothing at the end of the ID space.
  std::optional<StreamId> Next() const {
    if (*this == Max()) return std::nullopt;
    return StreamId{sequence == UINT64_MAX ? ms + 1 : ms, sequence + 1};
  }
  std::optional<StreamId> Previous() const {
    if (*this == StreamId{}) return std::nullopt;
    return StreamId{sequence == 0 ? ms - 1 : ms, sequence - 1};
  }
  std::string Text() const { return std::to_string(ms) + "-" + std::to_string(sequence); }

  friend constexpr auto operator<=>(const StreamId&, const StreamId&) = default;
};

// A range of IDs, inclusive at both ends.
struct StreamRange {
  StreamId first;
  StreamId last = StreamId::Max();
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_KEYSPACE_STREAM_ID_H_
