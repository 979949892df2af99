// A LineWriter appends lines to a file of results, and flushes each one, so that an interruption
// truncates at most the last line. Thread safety: none.
#ifndef GOSSAMER_TOOLS_OS_LINE_WRITER_H_
#define GOSSAMER_TOOLS_OS_LINE_WRITER_H_

#include <cstdint>
#include <fstream>
#include <string>

namespace gossamer::tool {

class LineWriter {
 public:
  LineWriter() = default;
  ~LineWriter();
  LineWriter(const LineWriter&) = delete;
  LineWriter& operator=(const LineWriter&) = delete;

  // Locks the file for the lifetime of this object; call it before reading. Returns false if the
  // file cannot be created or is already locked.
  bool Lock(const std::string& path);
  // Keeps the first bytes of the file. Returns false when it cannot be written.
  bool Open(const std::string& path, uint64_t keep_bytes);
  // Adds a line, which comes without its newline. Returns false when it cannot be written.
  bool Add(const std::string& line);

 private:
  int lock_ = -1;  // file descriptor
  std::ofstream out_;
};

}  // namespace gossamer::tool

#endif  // GOSSAMER_TOOLS_OS_LINE_WRITER_H_
