// Any text as sync.conf, as a request and as an answer of synchronous replication: it is refused
// with a message, or what it says survives writing and reading. A node that takes a request still
// writes a file that it can read. The text is also read as a shutdown marker and as fields of a
// snapshot.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/node/replication/shutdown_marker.h"
#include "core/storage/snapshot_header.h"
#include "core/sync/participant.h"

namespace gossamer::sync_replication {
namespace {

template <class Parse, class Write>
void CheckRoundTrip(std::string_view text, Parse parse, Write write) {
  const auto value = parse(text);
  if (!value.ok()) {
    GOSSAMER_CHECK(!value.status().message().empty());
    return;
  }
  const std::string written = write(*value);
  const auto again = parse(written);
  GOSSAMER_CHECK(again.ok() && write(*again) == written);
}

struct CheckingHost final : Participant::Host {
  bool Save(const std::string& text) override {
    GOSSAMER_CHECK(ParseState(text).ok());
    return true;
  }
  uint64_t Random() override { return 1; }
  void Notice(const DataEvent& /*event*/, const std::string& /*text*/) override {}
  void TakeOver(bool /*without_voters*/) override {}
};

void CheckRequest(const Request& request) {
  CheckingHost host;
  const Options options;
  const BugSet bugs;
  Participant node(options, bugs, &host);
  node.OnLoaded({}, {});
  ClusterView view;
  view.myself = view.primary = "a";
  view.shard = request.shard;
  view.nodes = {{.id = "a", .shard = request.shard}};
  node.SetView(view);
  GOSSAMER_CHECK(ParseAnswer(AnswerText(node.OnRequest(request, false, {}))).ok());
  for (int64_t second = 0; second < 3; ++second) node.Step({}, Instant{} + Seconds(second));
  node.AcceptLoss({}).IgnoreError();
  node.Step({}, Instant{} + Seconds(3));
}

}  // namespace
}  // namespace gossamer::sync_replication

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace tested = gossamer::sync_replication;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  tested::CheckRoundTrip(text, tested::ParseState, tested::StateText);
  tested::CheckRoundTrip(text, tested::ParseRequest, tested::RequestText);
  tested::CheckRoundTrip(text, tested::ParseAnswer, [](const auto& a) { return AnswerText(a); });
  tested::ParseTermFile(text, 1).IgnoreError();
  if (const auto term = gossamer::ParseLogTerm(text)) {
    GOSSAMER_CHECK(gossamer::ParseLogTerm(LogTermText(*term)) == term);
  }
  if (const auto history = gossamer::ParseHistory(text)) {
    GOSSAMER_CHECK(gossamer::ParseHistory(HistoryText(*history)) == history);
  }
  if (const auto mark = gossamer::AofMark::Parse(text)) {
    GOSSAMER_CHECK(gossamer::AofMark::Parse(mark->Text()).has_value());
  }
  tested::CheckRoundTrip(text, tested::ParseSavedMode, tested::SavedModeText);
  if (const auto marker = gossamer::server::ParseMarker(text)) {
    GOSSAMER_CHECK(gossamer::server::ParseMarker(MarkerText(*marker)).has_value());
  }
  const absl::StatusOr<tested::Request> request = tested::ParseRequest(text);
  if (request.ok() && request->kind != tested::Request::Kind::kHandover)
    tested::CheckRequest(*request);
  return 0;
}
