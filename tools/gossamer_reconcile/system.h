// What gossamer-reconcile needs of its process: variables, files, other programs and the log.
//
// Thread safety: any thread may call these.
#ifndef GOSSAMER_TOOLS_GOSSAMER_RECONCILE_SYSTEM_H_
#define GOSSAMER_TOOLS_GOSSAMER_RECONCILE_SYSTEM_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace gossamer::reconcile {

// An empty variable counts as missing.
std::string Variable(const char* name, const std::string& otherwise = "");
// Returns an empty string if the file cannot be read.
std::string FileText(const std::string& path);
// Reads the wall clock.
Duration SinceEpoch();
void Sleep(Duration time);
void Log(const std::string& text);

// The passwords of the Secret in the directory AUTH. Thread safety: none.
class Secret {
 public:
  // The current password comes first. Until the directory has had one, that is REDISCLI_AUTH.
  const std::vector<std::string>& Read();

 private:
  std::vector<std::string> passwords_;
};

// Returns what a program on the PATH prints. If it fails, the error has that text. REQUIRES:
// `input` fits into a pipe.
absl::StatusOr<std::string> RunProgram(std::vector<std::string> arguments, const std::string& input,
                                       Duration timeout);

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_TOOLS_GOSSAMER_RECONCILE_SYSTEM_H_
