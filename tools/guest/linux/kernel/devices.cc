#include "tools/guest/linux/kernel/devices.h"

#include <sys/sysmacros.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>

#include "tools/guest/linux/kernel/file_copies.h"

namespace gossamer::guest {
namespace {

class NullDevice : public File {
 public:
  int64_t Read(size_t /*bytes*/, std::string* /*to*/) override { return 0; }
  int64_t Write(std::string_view bytes) override { return std::ssize(bytes); }
  mode_t type() const override { return S_IFCHR; }
};

class ZeroDevice final : public NullDevice {
 public:
  int64_t Read(size_t bytes, std::string* to) override {
    return std::ssize(to->assign(bytes, '\0'));
  }
};

class RandomDevice final : public NullDevice {
 public:
  explicit RandomDevice(Rng* rng) : rng_(rng) {}

  int64_t Read(size_t bytes, std::string* to) override {
    return std::ssize(*to = RandomBytes(bytes, rng_));
  }

 private:
  Rng* const rng_;
};

class Log : public File {
 public:
  explicit Log(LineHandler on_line) : on_line_(std::move(on_line)) {}
  ~Log() override {
    if (!line_.empty()) on_line_(line_);
  }

  int64_t Write(std::string_view bytes) override {
    for (const char byte : bytes) Add(byte);
    return std::ssize(bytes);
  }

 protected:
  void Add(char byte) {
    if (byte != '\n') line_ += byte;
    if (byte == '\n' || line_.size() == kLongestLineBytes) on_line_(std::exchange(line_, {}));
  }
  bool has_text() const { return !line_.empty(); }

 private:
  static constexpr size_t kLongestLineBytes = size_t{1} << 16;

  const LineHandler on_line_;
  std::string line_;
};

class Terminal final : public Log {
 public:
  using Log::Log;

  int64_t Write(std::string_view bytes) override {
    for (const char byte : bytes) {
      if (IsInSequence(byte)) continue;
      const bool has_ended = std::exchange(has_returned_, byte == '\r');
      if (byte == '\r') {
        has_returned_ = has_ended || has_text();
        if (has_text()) Add('\n');
      } else if (byte != '\n' || !has_ended) {
        Add(byte);
      }
    }
    return std::ssize(bytes);
  }
  // Nobody types.
  int64_t Read(size_t /*bytes*/, std::string* /*to*/) override { return -EAGAIN; }
  uint32_t Ready() const override { return EPOLLOUT; }
  mode_t type() const override { return S_IFCHR; }
  dev_t device() const override { return makedev(kPseudoTerminalMajor, 0); }
  bool is_terminal() const override { return true; }

 private:
  enum class Sequence : uint8_t { kNone, kEscape, kControl, kCommand };
  static constexpr unsigned kPseudoTerminalMajor = 136;

  // A sequence never swallows the end of a line, so a stray ESC loses little.
  // SOURCE: https://man7.org/linux/man-pages/man4/console_codes.4.html
  bool IsInSequence(char byte) {
    const Sequence before = std::exchange(sequence_, Sequence::kNone);
    if (byte == '\x1b') {
      sequence_ = Sequence::kEscape;
      return true;
    }
    if (before == Sequence::kNone || byte == '\n') return false;
    if (before == Sequence::kEscape && (byte == '[' || byte == ']')) {
      sequence_ = byte == '[' ? Sequence::kControl : Sequence::kCommand;
    } else if (before == Sequence::kCommand) {
      if (byte != '\a') sequence_ = before;
    } else if (byte >= ' ' && byte < (before == Sequence::kEscape ? '0' : '@')) {
      sequence_ = before;
    }
    return true;
  }

  Sequence sequence_ = Sequence::kNone;
  bool has_returned_ = false;  // a carriage return has just ended a line
};

class EventCounter final : public File {
 public:
  EventCounter(uint64_t value, bool is_semaphore, Wake wake)
      : File(std::move(wake)), is_semaphore_(is_semaphore), value_(value) {}

  uint32_t Ready() const override { return EPOLLOUT | (value_ != 0 ? uint32_t{EPOLLIN} : 0); }

  int64_t Read(size_t bytes, std::string* to) override {
    if (bytes < sizeof value_) return -EINVAL;
    if (value_ == 0) return -EAGAIN;
    const uint64_t taken = is_semaphore_ ? 1 : value_;
    to->assign(reinterpret_cast<const char*>(&taken), sizeof taken);
    value_ -= taken;
    return sizeof value_;
  }

  int64_t Write(std::string_view bytes) override {
    uint64_t added = 0;
    if (bytes.size() < sizeof added) return -EINVAL;
    std::memcpy(&added, bytes.data(), sizeof added);
    value_ += added;
    Changed();
    return sizeof added;
  }
  FilePtr Copy(FileCopies* copies) const override {
    return NewEventCounter(value_, is_semaphore_, copies->wake);
  }

 private:
  const bool is_semaphore_;
  uint64_t value_;
};

class SilentFile final : public File {
 public:
  uint32_t Ready() const override { return 0; }
  int64_t Read(size_t /*bytes*/, std::string* /*to*/) override { return -EAGAIN; }
};

}  // namespace

FilePtr NewNullDevice() { return std::make_shared<NullDevice>(); }
FilePtr NewZeroDevice() { return std::make_shared<ZeroDevice>(); }
FilePtr NewRandomDevice(Rng* rng) { return std::make_shared<RandomDevice>(rng); }

std::string RandomBytes(size_t bytes, Rng* rng) {
  std::string random(bytes, '\0');
  for (char& byte : random) byte = static_cast<char>(rng->Next64());
  return random;
}

FilePtr NewLog(LineHandler on_line) { return std::make_shared<Log>(std::move(on_line)); }
FilePtr NewTerminal(LineHandler on_line) { return std::make_shared<Terminal>(std::move(on_line)); }

FilePtr NewEventCounter(uint64_t value, bool is_semaphore, File::Wake wake) {
  return std::make_shared<EventCounter>(value, is_semaphore, std::move(wake));
}

FilePtr NewSilentFile() { return std::make_shared<SilentFile>(); }

}  // namespace gossamer::guest
