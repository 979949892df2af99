#include "tools/os/line_writer.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <filesystem>
#include <system_error>

namespace gossamer::tool {

LineWriter::~LineWriter() {
  if (lock_ >= 0) close(lock_);
}

bool LineWriter::Lock(const std::string& path) {
  lock_ = open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
  return lock_ >= 0 && flock(lock_, LOCK_EX | LOCK_NB) == 0;
}

bool LineWriter::Open(const std::string& path, uint64_t keep_bytes) {
  out_.open(path, std::ios::binary | std::ios::app);
  if (!out_) return false;
  std::error_code error;
  if (std::filesystem::file_size(path, error) > keep_bytes && !error) {
    std::filesystem::resize_file(path, keep_bytes, error);
  }
  return !error;
}

bool LineWriter::Add(const std::string& line) {
  out_ << line + "\n";
  return out_.flush().good();
}

}  // namespace gossamer::tool
