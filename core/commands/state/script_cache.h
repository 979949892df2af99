// The ScriptCache keeps the scripts that clients run again by their digest.
//
// Scripts cached by EVAL are evicted in LRU order; those from SCRIPT LOAD stay until SCRIPT FLUSH.
// SOURCE: Valkey 9.2, eval.c. Thread safety: none.
#ifndef GOSSAMER_CORE_COMMANDS_STATE_SCRIPT_CACHE_H_
#define GOSSAMER_CORE_COMMANDS_STATE_SCRIPT_CACHE_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "core/scripting/script_engine.h"

namespace gossamer {

struct CachedScript {
  std::string body;
  ScriptFlag flags = ScriptFlag::kNone;
  int reference = 0;  // the engine's handle for the script
  bool loaded = false;
  std::list<std::string>::iterator place;  // position in the LRU list, unless `loaded`
};

class ScriptCache {
 public:
  // So many scripts of EVAL are kept.
  static constexpr size_t kMaxEvaluated = 500;

  // Returns the script with this digest, ignoring case, or null.
  const CachedScript* Find(std::string_view digest) const;
  // Like Find, but marks the script as recently used, which delays its eviction.
  const CachedScript* Use(std::string_view digest);
  // Adds a script. `digest` is that of the body, in lower case. One to `keep` evicts no other.
  absl::StatusOr<const CachedScript*> Add(std::string_view digest, std::string_view body,
                                          bool keep = false);
  // Exempts a cached script from eviction until Clear.
  void Keep(std::string_view digest);
  void Clear();
  // Sets how much memory the scripts of EVAL may have, and evicts down to that. A script that is
  // added stays even if it alone has more. REQUIRES: no script runs.
  void Limit(size_t most_bytes);

  // Scripts are run by this. REQUIRES: one was added since the last Clear.
  ScriptEngine& engine() { return *engine_; }
  size_t size() const { return scripts_.size(); }
  // Memory used by the scripts, excluding the engine.
  size_t memory_bytes() const { return bytes_; }
  size_t engine_bytes() const { return engine_ == nullptr ? 0 : engine_->memory_bytes(); }
  uint64_t evicted() const { return evicted_; }
  void ResetEvicted() { evicted_ = 0; }

 private:
  using Scripts = std::map<std::string, CachedScript, std::less<>>;

  void EvictDownTo(size_t scripts);

  std::unique_ptr<ScriptEngine> engine_;  // made when it is needed
  Scripts scripts_;                       // by digest
  std::list<std::string> evaluated_;      // digests, by the last use
  size_t bytes_ = 0;
  size_t evaluated_bytes_ = 0;
  size_t most_evaluated_bytes_ = SIZE_MAX;
  uint64_t evicted_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_STATE_SCRIPT_CACHE_H_
