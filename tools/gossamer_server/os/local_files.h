// LocalFiles reads the text files of this machine. Thread safety: any thread.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_LOCAL_FILES_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_LOCAL_FILES_H_

#include <string>
#include <vector>

#include "core/config/file_reader.h"

namespace gossamer::server {

class LocalFiles final : public FileReader {
 public:
  absl::StatusOr<std::string> Read(const std::string& path) const override;
  std::vector<std::string> Glob(const std::string& pattern) const override;
  bool IsDirectory(const std::string& path) const override;
};

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_OS_LOCAL_FILES_H_
