// RDB files as they are stored, which is with or without compression of the whole file.
//
// Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_FILE_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_FILE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "core/persistence/compression.h"
#include "core/persistence/rdb_reader.h"

namespace gossamer {

// Says whether `head` is the beginning of an RDB file.
bool IsRdbFile(std::string_view head);

// An RdbFileReader is an RdbReader behind a Decompressor, and has the errors of both.
class RdbFileReader {
 public:
  // `sink` outlives the reader. Bytes behind the end are an error unless `more_follows`.
  explicit RdbFileReader(RdbSink* sink, bool more_follows = false)
      : reader_(sink, more_follows), more_follows_(more_follows) {}

  // Takes the next bytes, if any. A few compressed bytes can stand for gigabytes, so this reads
  // only one piece of them, and has to be called again while behind().
  absl::Status Feed(std::string_view bytes);
  bool behind() const { return decompressor_.behind(); }
  // Reads all that the bytes stand for.
  absl::Status FeedAll(std::string_view bytes);

  // The end was read, and the checksums fit.
  bool done() const { return reader_.done() && !decompressor_.unfinished(); }
  // Once done(): the bytes that followed the end.
  std::string_view rest() const { return compressed() ? decompressor_.rest() : reader_.rest(); }

 private:
  bool compressed() const { return decompressor_.compression() != Compression::kNone; }

  Decompressor decompressor_{CompressedContent::kRdb};
  RdbReader reader_;
  bool more_follows_;
};

// An RdbFileEncoder makes the bytes of a file from valid RDB data.
class RdbFileEncoder {
 public:
  // Valkey leaves the checksum of compressed RDB data to their frame. For such data `adds_checksum`
  // computes it, so that the file has one without that frame.
  RdbFileEncoder(Compression compression, bool adds_checksum);

  // These return the next bytes of the file.
  std::string Add(std::string_view bytes);
  std::string End();

 private:
  std::string Encode(std::string bytes);

  std::optional<Compressor> compressor_;
  bool adds_checksum_;
  std::string tail_;  // the latest bytes, which may be the place of the checksum
  uint64_t crc_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_FILE_H_
