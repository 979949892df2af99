#include "core/persistence/function_payload.h"

#include "core/persistence/rdb_format.h"
#include "core/persistence/rdb_reader.h"
#include "core/persistence/rdb_writer.h"

namespace gossamer {
namespace {

// Takes libraries and nothing else.
class CodeSink final : public RdbSink {
 public:
  explicit CodeSink(std::vector<std::string>* codes) : codes_(*codes) {}

  void OnAux(std::string_view /*name*/, std::string_view /*value*/) override {}
  absl::Status OnString(DatabaseId /*database*/, std::string_view /*key*/,
                        std::string_view /*value*/, const RdbKeyFacts& /*facts*/) override {
    return NoFunction();
  }
  absl::Status OnElements(DatabaseId /*database*/, std::string_view /*key*/, ValueType /*type*/,
                          std::span<const std::string_view> /*elements*/,
                          const RdbKeyFacts& /*facts*/) override {
    return NoFunction();
  }
  absl::Status OnFunctions(std::string_view code) override {
    codes_.emplace_back(code);
    return absl::OkStatus();
  }

 private:
  static absl::Status NoFunction() {
    return absl::InvalidArgumentError("given type is not a function");
  }

  std::vector<std::string>& codes_;
};

}  // namespace

std::string FunctionPayload(const std::vector<std::string>& codes) {
  RdbWriter writer({.compress = true, .checksum = true});
  for (const std::string& code : codes) writer.Functions(code);
  std::string payload = writer.Take();
  AppendPayloadFooter(0, &payload);
  return payload;
}

std::string ReadFunctionPayload(std::string_view payload, std::vector<std::string>* codes) {
  if (!TakePayloadFooter(&payload)) return "DUMP payload version or checksum are wrong";
  CodeSink sink(codes);
  RdbReader reader(&sink);
  std::string dump = "REDIS00" + std::to_string(rdb::kWrittenVersion);
  dump += payload;
  const absl::Status read = reader.Feed(dump);
  if (!read.ok()) return "failed loading functions payload: " + std::string(read.message());
  return reader.between_items() ? "" : "failed loading functions payload: it is truncated";
}

}  // namespace gossamer
