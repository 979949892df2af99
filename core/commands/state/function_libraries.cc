#include "core/commands/state/function_libraries.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/strings.h"
#include "core/commands/util/names.h"

namespace gossamer {
namespace {

size_t BytesOf(const std::string& name, const FunctionLibraries::Library& library) {
  size_t bytes = name.size() + library.code.size() + sizeof(library);
  for (const FunctionFacts& one : library.functions) {
    bytes += sizeof(one) + 2 * one.name.size() + one.description.value_or("").size();
  }
  return bytes;
}

}  // namespace

std::string FunctionLibraries::Contradiction(const std::vector<FunctionFacts>& functions,
                                             const Library* replaced) const {
  if (functions.empty()) return "No functions registered";
  std::set<std::string> names;
  for (const FunctionFacts& one : functions) {
    if (!IsFunctionName(one.name)) {
      return "Function names can only contain letters, numbers, or underscores(_) and must be at "
             "least one character long";
    }
    if (!names.insert(Lower(one.name)).second) return "Function already exists in the library";
  }
  for (const FunctionFacts& one : functions) {
    const auto found = functions_.find(Lower(one.name));
    if (found == functions_.end()) continue;
    const bool goes = replaced != nullptr &&
                      std::any_of(replaced->functions.begin(), replaced->functions.end(),
                                  [&](const FunctionFacts& old) { return &old == found->second; });
    if (!goes) return "Function " + one.name + " already exists";
  }
  return "";
}

absl::StatusOr<std::string> FunctionLibraries::Load(std::string_view code, bool replace,
                                                    Origin origin) {
  std::string name;
  if (const std::string wrong = ReadLibraryName(code, &name); !wrong.empty()) {
    return absl::InvalidArgumentError(wrong);
  }
  const auto old = libraries_.find(name);
  if (old != libraries_.end() && !replace) {
    return absl::InvalidArgumentError("Library '" + name + "' already exists");
  }
  if (engine_ == nullptr) {
    engine_ = std::make_unique<ScriptEngine>(ScriptEngine::Kind::kLibraries, kServerNames,
                                             kMaxScriptBytes);
  }
  absl::StatusOr<std::vector<FunctionFacts>> functions = engine_->LoadLibrary(code, origin);
  if (!functions.ok()) return functions.status();
  const std::string wrong =
      Contradiction(*functions, old == libraries_.end() ? nullptr : &old->second);
  if (!wrong.empty()) {
    for (const FunctionFacts& one : *functions) engine_->Forget(one.reference);
    return absl::InvalidArgumentError(wrong);
  }
  Delete(name);
  Library& library = libraries_[name] = {std::string(code), *std::move(functions)};
  for (const FunctionFacts& one : library.functions) functions_[Lower(one.name)] = &one;
  bytes_ += BytesOf(name, library);
  return name;
}

bool FunctionLibraries::Delete(std::string_view name) {
  const auto found = libraries_.find(name);
  if (found == libraries_.end()) return false;
  for (const FunctionFacts& one : found->second.functions) {
    functions_.erase(Lower(one.name));
    engine_->Forget(one.reference);
  }
  bytes_ -= BytesOf(found->first, found->second);
  libraries_.erase(found);
  return true;
}

void FunctionLibraries::Clear() { *this = FunctionLibraries(); }

absl::Status FunctionLibraries::Restore(const std::vector<std::string>& codes, bool flush,
                                        bool replace, Origin origin) {
  // What fails half-way must leave nothing behind, so another object is built.
  FunctionLibraries made;
  if (!flush) {
    for (const std::string& code : Codes()) {
      if (absl::StatusOr<std::string> kept = made.Load(code, false, Origin::kStored); !kept.ok()) {
        return kept.status();
      }
    }
  }
  for (const std::string& code : codes) {
    std::string name;
    if (ReadLibraryName(code, &name).empty() && !replace && made.libraries_.contains(name)) {
      return absl::InvalidArgumentError("Library " + name + " already exists");
    }
    if (absl::StatusOr<std::string> loaded = made.Load(code, replace, origin); !loaded.ok()) {
      return loaded.status();
    }
  }
  *this = std::move(made);
  return absl::OkStatus();
}

const FunctionFacts* FunctionLibraries::Find(std::string_view name) const {
  const auto found = functions_.find(Lower(name));
  return found == functions_.end() ? nullptr : found->second;
}

std::vector<std::string> FunctionLibraries::Codes() const {
  std::vector<std::string> codes;
  for (const auto& [name, library] : libraries_) codes.push_back(library.code);
  return codes;
}

}  // namespace gossamer
