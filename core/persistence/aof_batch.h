// An incremental append-only file is a sequence of batches of whole commands. Each begins with the
// comment `#BATCH:<bytes>:<CRC-64>:<check>`, which other servers skip. The CRC covers the commands
// of this batch and of all earlier ones in the file, and `check` the line itself. So a reader can
// tell a damaged batch from one that a crash has cut short, before it runs any command of it.
//
// Commands without such a line were appended by another program or by a release up to 0.6.0. No
// batch follows them in the same file. Thread safety: none. The bytes are untrusted.
#ifndef GOSSAMER_CORE_PERSISTENCE_AOF_BATCH_H_
#define GOSSAMER_CORE_PERSISTENCE_AOF_BATCH_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"

namespace gossamer {

inline constexpr std::string_view kBatchAnnotation = "#BATCH:";

// Returns the line before a batch of that size. `crc` includes the batch.
std::string BatchHeader(uint64_t bytes, uint64_t crc);

class BatchReader {
 public:
  // Gets the commands of a batch that matches its checksum or, once unchecked(), any bytes.
  using Take = absl::FunctionRef<absl::Status(std::string_view)>;

  // Takes the next bytes of the file. An error is final. It is one of `take`, or DataLoss for a
  // damaged batch. A last batch that is incomplete, or that ends in zero bytes as after a power
  // loss, is no error: it is never passed on.
  absl::Status Feed(std::string_view bytes, Take take);

  // The end and the CRC of the batches that were passed on, including the one that `take` has.
  uint64_t end() const { return end_; }
  uint64_t crc() const { return crc_; }
  // Says whether other commands have followed them.
  bool unchecked() const { return state_ == State::kUnchecked; }

 private:
  enum class State : uint8_t { kBatches, kUnchecked, kZeros };

  // Consumes the first batch of *bytes, if it is complete. REQUIRES: the state is kBatches.
  absl::Status ReadBatch(std::string_view* bytes, Take take);
  // The first `size` of *bytes do not match their checksum.
  absl::Status OnMismatch(size_t size, std::string_view* bytes);

  State state_ = State::kBatches;
  std::string rest_;  // the start of an incomplete batch
  uint64_t end_ = 0;
  uint64_t crc_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_AOF_BATCH_H_
