// A web service's responses: the same results whatever the pieces that the bytes come in.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "sim/check/app/http_response_parser.h"

namespace gossamer::sim::app {
namespace {

std::string ParseResponses(std::string_view bytes, size_t piece, bool answers_head) {
  using State = HttpResponseParser::State;
  std::string text;
  while (true) {
    HttpResponseParser parser(answers_head);
    while (parser.state() == State::kIncomplete && !bytes.empty()) {
      const std::string_view part = bytes.substr(0, piece);
      const size_t used = parser.Feed(part);
      GOSSAMER_CHECK(used <= part.size());
      GOSSAMER_CHECK(used == part.size() || parser.state() != State::kIncomplete);
      bytes.remove_prefix(used);
    }
    parser.OnClosed();
    if (parser.state() != State::kComplete)
      return text + (parser.state() == State::kMalformed ? "malformed" : "incomplete");
    GOSSAMER_CHECK(parser.status() >= 101 && parser.status() <= 999);
    text += std::to_string(parser.status()) + " before " + std::to_string(bytes.size()) + ", ";
    if (!parser.keeps_alive()) return text;
  }
}

}  // namespace
}  // namespace gossamer::sim::app

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using gossamer::sim::app::ParseResponses;
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  for (const bool answers_head : {false, true}) {
    GOSSAMER_CHECK(ParseResponses(bytes, size, answers_head) ==
                   ParseResponses(bytes, size_t{data[0]} + 1, answers_head));
  }
  return 0;
}
