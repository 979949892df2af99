#include "tools/gossamer_server/os/runbook.h"

#include <filesystem>
#include <system_error>

namespace gossamer::server {

std::string RunbookPath() {
  constexpr const char* kInSources = "tools/manual/server/runbook.md";
  std::error_code ignored;
  const std::filesystem::path prefix =
      std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  // A package, the archive, and a clone with its build/<preset>/bin.
  for (const std::filesystem::path& root :
       {prefix / "share/doc/gossamer-server", prefix, prefix.parent_path().parent_path()}) {
    if (std::filesystem::exists(root / kInSources, ignored)) return root / kInSources;
  }
  return kInSources;
}

std::string WithRunbookPath(std::string_view text) {
  constexpr std::string_view kReference = "see runbook.md";
  std::string out(text);
  const size_t at = out.rfind(kReference);
  if (at != std::string::npos) out.replace(at, kReference.size(), "see " + RunbookPath());
  return out;
}

}  // namespace gossamer::server
