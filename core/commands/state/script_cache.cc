#include "core/commands/state/script_cache.h"

#include <utility>

#include "core/base/strings.h"
#include "core/commands/util/names.h"

namespace gossamer {
namespace {

size_t BytesOfScript(const std::pair<const std::string, CachedScript>& script) {
  return script.first.size() + script.second.body.size() + sizeof(CachedScript);
}

}  // namespace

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

absl::StatusOr<const CachedScript*> ScriptCache::Add(std::string_view digest, std::string_view body,
                                                     bool keep) {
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
  const auto added = scripts_.emplace(digest, std::move(script)).first;
  bytes_ += BytesOfScript(*added);
  evaluated_bytes_ += BytesOfScript(*added);
  if (!keep) EvictDownTo(kMaxEvaluated - 1);
  added->second.place = evaluated_.insert(evaluated_.end(), std::string(digest));
  if (keep) Keep(digest);
  return &added->second;
}

void ScriptCache::Keep(std::string_view digest) {
  auto& script = *scripts_.find(digest);
  if (std::exchange(script.second.loaded, true)) return;
  evaluated_.erase(script.second.place);
  evaluated_bytes_ -= BytesOfScript(script);
}

void ScriptCache::Limit(size_t most_bytes) {
  most_evaluated_bytes_ = most_bytes;
  EvictDownTo(kMaxEvaluated);
}

void ScriptCache::EvictDownTo(size_t scripts) {
  while (!evaluated_.empty() &&
         (evaluated_.size() > scripts || evaluated_bytes_ > most_evaluated_bytes_)) {
    const auto oldest = scripts_.find(evaluated_.front());
    engine_->Forget(oldest->second.reference);
    bytes_ -= BytesOfScript(*oldest);
    evaluated_bytes_ -= BytesOfScript(*oldest);
    evaluated_.pop_front();
    scripts_.erase(oldest);
    ++evicted_;
  }
}

void ScriptCache::Clear() {
  scripts_.clear();
  evaluated_.clear();
  engine_ = nullptr;
  bytes_ = evaluated_bytes_ = 0;
}

}  // namespace gossamer
