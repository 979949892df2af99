// What scripts read: JSON, MessagePack, bytes by the formats of `struct`, the text of a script, and
// patterns. The first byte chooses. None ends the process, and JSON that was read and written again
// stays as it is.
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/scripting/script_engine.h"

namespace gossamer {
namespace {

// Each returns 1 unless something is wrong. The empty one stands for compiling the input.
constexpr std::array<std::string_view, 5> kReaders = {
    // Objects may change their order.
    "local read, value = pcall(cjson.decode, ARGV[1]) "
    "local wrote, text = pcall(cjson.encode, value) "
    "if not read or not wrote then return 1 end "
    "return #cjson.encode(cjson.decode(text)) == #text and 1 or text",
    "local read = {pcall(cmsgpack.unpack, ARGV[1])} "
    "return type(cmsgpack.unpack(cmsgpack.pack(read))) == 'table' and 1 or 2",
    "local format, data = ARGV[1]:match('^([^|]*)|?(.*)$') "
    "pcall(struct.size, format) pcall(struct.unpack, format, data) "
    "pcall(struct.pack, format, 1, data, 2, data, 3) return 1",
    "",
    "local pattern, text = ARGV[1]:match('^([^|]*)|?(.*)$') "
    "pcall(string.find, text, pattern) pcall(string.gsub, text, pattern, '%1') return 1"};

struct SilentHost final : ScriptHost {
  void RunCommand(std::span<const std::string_view> /*words*/, int /*protocol*/,
                  std::string* reply) override {
    *reply += "+OK\r\n";
  }
  std::optional<bool> MayRun(std::span<const std::string_view> /*words*/) override { return true; }
  void Log(ScriptLogLevel /*level*/, std::string_view /*text*/) override {}
  void TellOfChanges(bool /*file*/, bool /*replicas*/) override {}
  std::string_view WhyEnd(uint64_t steps) override {
    return steps > 1'000'000 ? "ERR not enough time" : "";
  }
  Duration Elapsed() override { return {}; }
};

void ReadByScript(uint8_t kind, std::string_view bytes) {
  ScriptEngine engine(ScriptEngine::Kind::kScripts, {"test", "9.1.0", "7.2.4"}, size_t{4} << 20);
  const std::string_view reader = kReaders[kind % kReaders.size()];
  if (reader.empty()) {
    static_cast<void>(engine.CompileScript(bytes));
    return;
  }
  const absl::StatusOr<int> script = engine.CompileScript(reader);
  GOSSAMER_CHECK(script.ok());
  SilentHost host;
  std::string reply;
  const std::array<std::string_view, 1> arguments = {bytes};
  engine.Run(*script, {"fuzz", {}, arguments, 2, 1}, &host, &reply);
  // Only memory and time may run out.
  GOSSAMER_CHECK(reply == ":1\r\n" || reply.contains("not enough"));
}

}  // namespace
}  // namespace gossamer

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  gossamer::ReadByScript(data[0], {reinterpret_cast<const char*>(data + 1), size - 1});
  return 0;
}
