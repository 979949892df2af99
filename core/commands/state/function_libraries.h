// The libraries loaded by FUNCTION LOAD. They are part of the data set: saved in RDB files and
// replicated.
//
// SOURCE: Valkey 9.1, functions.c. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_FUNCTION_LIBRARIES_H_
#define GOSSAMER_CORE_COMMANDS_STATE_FUNCTION_LIBRARIES_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/scripting/script_engine.h"

namespace gossamer {

class FunctionLibraries {
 public:
  struct Library {
    std::string code;
    std::vector<FunctionFacts> functions;
  };
  using ByName = std::map<std::string, Library, std::less<>>;
  using Origin = ScriptEngine::Origin;

  // Adds a library and returns its name. `replace` allows overwriting one of the same name. Changes
  // nothing on error.
  absl::StatusOr<std::string> Load(std::string_view code, bool replace,
                                   Origin origin = Origin::kClient);
  bool Delete(std::string_view name);
  void Clear();
  // Loads these libraries. `flush` drops all existing ones; `replace` allows overwriting those of
  // the same name. Changes nothing on error.
  absl::Status Restore(const std::vector<std::string>& codes, bool flush, bool replace,
                       Origin origin = Origin::kStored);

  // Looks up a function by name, ignoring case. Returns null if there is none.
  const FunctionFacts* Find(std::string_view name) const;
  const ByName& all() const { return libraries_; }
  size_t function_count() const { return functions_.size(); }
  // Returns each library's source code, as stored in RDB files.
  std::vector<std::string> Codes() const;

  // REQUIRES: there is a function.
  ScriptEngine& engine() { return *engine_; }
  size_t memory_bytes() const { return bytes_; }
  size_t engine_bytes() const { return engine_ == nullptr ? 0 : engine_->memory_bytes(); }

 private:
  // Says why these functions cannot be added, or nothing. Those of `replaced` will be gone.
  std::string Contradiction(const std::vector<FunctionFacts>& functions,
                            const Library* replaced) const;

  std::unique_ptr<ScriptEngine> engine_;  // made when it is needed
  ByName libraries_;
  std::map<std::string, const FunctionFacts*, std::less<>> functions_;  // by name in lower case
  size_t bytes_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_FUNCTION_LIBRARIES_H_
