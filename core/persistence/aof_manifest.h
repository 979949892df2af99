// An AofManifest names the files that make up an append-only file.
//
// The base has the data of one moment, the increments have the commands since then, by rising
// number. Obsolete files only wait to be removed. The text is Valkey's: a line for each file, `file
// NAME seq NUMBER type b|i|h`. Valkey skips what is added: a first comment with a checksum, and the
// words `summed yes`. The text is untrusted: a name never leads out of the directory. SOURCE:
// Valkey 9.1, aof.c aofLoadManifestFromFile(). Thread safety: pure functions.
#ifndef GOSSAMER_CORE_PERSISTENCE_AOF_MANIFEST_H_
#define GOSSAMER_CORE_PERSISTENCE_AOF_MANIFEST_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

namespace gossamer {

struct AofFile {
  std::string name;  // in the manifest's directory
  int64_t number = 0;
  bool summed = false;  // a base of commands that ends with a checksum

  friend bool operator==(const AofFile&, const AofFile&) = default;
};

struct AofManifest {
  std::optional<AofFile> base;
  std::vector<AofFile> increments;
  std::vector<AofFile> obsolete;

  std::string Text(bool with_checksum = true) const;
  friend bool operator==(const AofManifest&, const AofManifest&) = default;
};

// Reads a manifest. An error is DataLoss, and names the line and what was expected.
absl::Status ParseAofManifest(std::string_view text, AofManifest* manifest);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_AOF_MANIFEST_H_
