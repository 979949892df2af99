#include "core/commands/state/script_cache.h"

#include <utility>

#include "core/base/strings.h"
#include "core/commands/util/names.h"

namespace gossamer {

const CachedScript* ScriptCache::Find(std::string_view digest) const {
  constexpr size_t kDigits = 40;
  if (digest.size() != kDigits) return nullptr;
  const auto found = scripts_.find(Lower(digest));
  return found == scripts_.end() ? nullptr : &found->second;
}

const CachedScript* ScriptCache::Use(std::string_view digest) {
  const CachedScript* const script = Find(digest);
  if (script != nullptr && !script->loaded) {
    evaluated_.splice(evaluated_.end(), evaluated_, script->place);
  }
  return script;
}

absl::StatusOr<const CachedScript*> ScriptCache::Add(std::string_view digest,
                                                     std::string_view body) {
  CachedScript script;
  if (const std::string wrong = ReadScriptFlags(body, &script.flags); !wrong.empty()) {
    return absl::InvalidArgumentError(wrong);
  }
  if (engine_ == nullptr) {
    engine_ =
        std::make_unique<ScriptEngine>(ScriptEngine::Kind::kScripts, kServerNames, kMaxScriptBytes);
  }
  absl::StatusOr<int> reference = engine_->CompileScript(body);
  if (!reference.ok()) return reference.status();
  script.reference = *reference;
  script.body = std::string(body);
  if (evaluated_.size() >= kMaxEvaluated) {
    Remove(scripts_.find(evaluated_.front()));
    ++evicted_;
  }
  bytes_ += digest.size() + body.size() + sizeof(CachedScript);
  const auto added = scripts_.emplace(digest, std::move(script)).first;
  added->second.place = evaluated_.insert(evaluated_.end(), std::string(digest));
  return &added->second;
}

void ScriptCache::Keep(std::string_view digest) {
  CachedScript& script = scripts_.find(digest)->second;
  if (!std::exchange(script.loaded, true)) evaluated_.erase(script.place);
}

void ScriptCache::Remove(Scripts::iterator script) {
  engine_->Forget(script->second.reference);
  if (!script->second.loaded) evaluated_.erase(script->second.place);
  bytes_ -= script->first.size() + script->second.body.size() + sizeof(CachedScript);
  scripts_.erase(script);
}

void ScriptCache::Clear() {
  scripts_.clear();
  evaluated_.clear();
  engine_ = nullptr;
  bytes_ = 0;
}

}  // namespace gossamer
