// A configuration, and the names and texts of a volume's files, separated by '|'. Whatever they
// say, a start is planned, and it renames only files that exist.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/check.h"
#include "core/base/strings.h"
#include "core/reconcile/pod.h"

namespace gossamer::reconcile {
namespace {

void Start(const ServerSetup& setup, const Volume& volume) {
  for (const Suspects suspects : {Suspects::kKeep, Suspects::kSetAside, Suspects::kRestore}) {
    for (const FileChange& change : PlanStart(setup, volume, suspects).changes) {
      // A file that is restored can be renamed again.
      if (change.kind == FileChange::Kind::kRename && suspects != Suspects::kRestore)
        GOSSAMER_CHECK(volume.Has(change.name));
    }
  }
  Wanted wanted;
  wanted.self = {"a", 1};
  wanted.shards = {{wanted.self, {"b", 1}}};
  Pod pod(wanted, {Seconds(1), Seconds(1)}, [&volume](const ServerSetup&) { return volume; });
  pod.SetServer(setup);
  for (const int64_t at_s : {0, 1, 2}) {
    pod.Begin(PodRequest::kStart, Instant{} + Seconds(at_s));
    if (pod.Decide({}, Instant{} + Seconds(at_s)).granted == PodRequest::kStart) return;
  }
  GOSSAMER_CHECK(false);
}

void StartAll(std::string_view text) {
  const std::vector<std::string_view> parts = SplitWords(text, "|");
  if (parts.empty()) return;
  Volume volume;
  for (size_t i = 1; i + 1 < parts.size(); i += 2) {
    volume.files[std::string(parts[i])].text = parts[i + 1];
    Generation::FromUserName(parts[i]);
  }
  for (const char* program : {"gossamer-server", "valkey-server"})
    Start(ServerSetup::Parse(program, parts[0]), volume);
}

}  // namespace
}  // namespace gossamer::reconcile

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  gossamer::reconcile::StartAll({reinterpret_cast<const char*>(data), size});
  return 0;
}
