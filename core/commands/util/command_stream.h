// A CommandStream finds the commands in a stream of them, in whatever pieces it arrives.
//
// A large command that comes in many pieces is parsed and copied only once. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_COMMAND_STREAM_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_COMMAND_STREAM_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "core/resp/request_reader.h"

namespace gossamer {

class CommandStream {
 public:
  // Consumes the next bytes. Calls `visit(words, bytes)`, which returns a status, with each
  // complete command and its raw bytes; bytes between commands come with empty `words`. An error
  // from `visit` or the parser is final.
  template <class Visit>
  absl::Status Feed(std::string_view bytes, Visit visit) {
    const bool joined = !rest_.empty();
    if (joined) {
      rest_ += bytes;
      bytes = rest_;
    }
    size_t done = 0;
    RequestReader::Result result = RequestReader::Result::kRequest;
    while (result == RequestReader::Result::kRequest) {
      words_.clear();
      size_t used = 0;
      result = requests_.Next(bytes.substr(done), true, kLimits, &words_, &used);
      if (result != RequestReader::Result::kRequest) words_.clear();
      const std::span<const std::string_view> words = words_;
      if (absl::Status status = visit(words, bytes.substr(done, used)); !status.ok()) return status;
      done += used;
    }
    if (result == RequestReader::Result::kError) {
      return absl::InvalidArgumentError("no command: " + requests_.error());
    }
    joined ? rest_.erase(0, done) : rest_.assign(bytes.substr(done));
    return absl::OkStatus();
  }

  // Begins another stream.
  void Reset() {
    requests_ = RequestReader();
    rest_.clear();
  }

 private:
  // Each command was already accepted under its origin's limits, which may have been higher than
  // this node's.
  static constexpr RequestReader::Limits kLimits = {.bulk_bytes = INT64_MAX};

  RequestReader requests_;
  std::string rest_;  // the start of an incomplete command
  std::vector<std::string_view> words_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_COMMAND_STREAM_H_
