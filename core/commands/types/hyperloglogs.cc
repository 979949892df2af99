// The commands of HyperLogLogs. SOURCE: Valkey 9.1, hyperloglog.c pfaddCommand() and its
// neighbours.
#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <string>

#include "core/base/strings.h"
#include "core/commands/dispatch/call.h"
#include "core/commands/table/families.h"
#include "core/commands/util/hyperloglog.h"

namespace gossamer {
namespace {

constexpr std::string_view kDamaged = "INVALIDOBJ Corrupted HLL object detected";

// The HyperLogLog of a key while a command runs.
class HllKey {
 public:
  HllKey(Call& call, const Key& key, const Entry* entry)
      : call_(call), key_(key), present_(entry != nullptr) {
    if (entry == nullptr) return;
    if (entry->type() != ValueType::kString) {
      refusal_ = kWrongType;
    } else if (!IsHll(entry->value())) {
      refusal_ = "WRONGTYPE Key is not a valid HyperLogLog string value.";
    } else {
      stored_ = entry->value();
    }
  }
  // False after an error reply.
  bool ok() const {
    if (!refusal_.empty()) call_.reply.Error(refusal_);
    return refusal_.empty();
  }
  bool present() const { return present_; }
  std::string_view bytes() const { return changed_ ? *changed_ : stored_; }

  // Returns whether the register was lower; nothing if the bytes are damaged. Store() keeps it.
  std::optional<bool> Raise(RegisterFloor floor) {
    if (IsDense(bytes())) {
      if (DenseRegister(bytes(), floor.index) >= floor.value) return false;
      SetDenseRegister(changed_ ? std::span<char>(*changed_) : StoredBytes(), floor);
      return true;
    }
    return RaiseSparse(&Bytes(), floor, static_cast<size_t>(call_.data.options.sparse_hll_bytes));
  }
  // Returns false if the bytes are damaged. REQUIRES: no register of the key is above these.
  bool RaiseAll(const Registers& registers) {
    if (!IsDense(bytes())) {
      const auto own = std::make_unique<Registers>();
      if (!MergeRegisters(bytes(), own.get())) return false;
      // One at a time, which gives the same bytes as in Valkey.
      const uint32_t count = *own == registers ? 0 : kRegisters;
      for (uint32_t i = 0; i < count; ++i) {
        if (registers[i] > (*own)[i] && !Raise({i, registers[i]})) return false;
      }
      return true;
    }
    SetDenseRegisters(changed_ ? std::span<char>(*changed_) : StoredBytes(), registers);
    return true;
  }
  void Create() { changed_ = EmptyHll(); }
  // Returns whether it was sparse; nothing if the bytes are damaged.
  std::optional<bool> MakeDense() {
    if (IsDense(bytes())) return false;
    auto dense = ToDense(bytes());
    if (!dense) return std::nullopt;
    changed_ = std::move(*dense);
    return true;
  }
  // Writes what has changed. With new elements the count in the header is no longer right.
  void Store(bool new_elements = true) {
    if (!changed_) return ForgetCount(StoredBytes());
    if (new_elements) ForgetCount(*changed_);
    Entry* entry = present_ ? call_.data.keys.Find(call_.session.database, key_) : nullptr;
    PutString(call_, key_, entry, *changed_, entry == nullptr ? Expiry{} : entry->expiry())
        ->set_form(StringForm::kEdited);
  }
  // Keeps a count in the header for the next call. String commands see these bytes, so replicas and
  // files get them too, as a write that every release accepts during a slot migration.
  void Cache(uint64_t count) {
    if (call_.data.writes_paused() || !call_.data.commit.refusal.empty()) return;
    CacheCount(StoredBytes(), count);
    LogAs(call_, {"SETRANGE", key_.text, std::to_string(kCountAt),
                  stored_.substr(kCountAt, sizeof(count))});
  }

 private:
  std::string& Bytes() {
    if (!changed_) changed_ = std::string(stored_);
    return *changed_;
  }
  std::span<char> StoredBytes() {
    Keyspace& keys = call_.data.keys;
    const DatabaseId database = call_.session.database;
    Entry* entry = keys.Resize(database, key_, keys.Find(database, key_), stored_.size());
    entry->set_form(StringForm::kEdited);
    stored_ = entry->value();
    return entry->mutable_value();
  }

  Call& call_;
  const Key& key_;
  bool present_;
  std::string_view refusal_;
  std::string_view stored_;
  std::optional<std::string> changed_;
};

void PfAdd(Call& call) {
  HllKey hll(call, call.keys[0], FindToWrite(call, call.keys[0]));
  if (!hll.ok()) return;
  bool changed = !hll.present();
  if (changed) hll.Create();
  for (const std::string_view element : call.words.subspan(2)) {
    const std::optional<bool> raised = hll.Raise(FloorOf(element));
    if (!raised) return call.reply.Error(kDamaged);
    changed |= *raised;
  }
  if (changed) {
    hll.Store();
    Changed(call);
  }
  call.reply.Integer(changed ? 1 : 0);
}

// Raises `registers` to those of all keys. Returns false after an error reply.
bool MergeKeys(Call& call, Registers* registers, bool* dense) {
  for (const Key& key : call.keys) {
    const HllKey hll(call, key, FindToRead(call, key));
    if (!hll.ok()) return false;
    if (!hll.present()) continue;
    *dense |= IsDense(hll.bytes());
    if (!MergeRegisters(hll.bytes(), registers)) {
      call.reply.Error(kDamaged);
      return false;
    }
  }
  return true;
}

void PfCount(Call& call) {
  if (call.keys.size() > 1) {
    const auto registers = std::make_unique<Registers>();
    bool dense = false;
    if (!MergeKeys(call, registers.get(), &dense)) return;
    return call.reply.Integer(static_cast<int64_t>(EstimateCount(*registers)));
  }
  HllKey hll(call, call.keys[0], FindToRead(call, call.keys[0]));
  if (!hll.ok()) return;
  if (!hll.present()) return call.reply.Integer(0);
  std::optional<uint64_t> count = CachedCount(hll.bytes());
  if (!count) {
    const auto registers = std::make_unique<Registers>();
    if (!MergeRegisters(hll.bytes(), registers.get())) return call.reply.Error(kDamaged);
    count = EstimateCount(*registers);
    hll.Cache(*count);
  }
  call.reply.Integer(static_cast<int64_t>(*count));
}

void PfMerge(Call& call) {
  const auto registers = std::make_unique<Registers>();
  bool dense = false;
  if (!MergeKeys(call, registers.get(), &dense)) return;
  HllKey to(call, call.keys[0], FindToWrite(call, call.keys[0]));
  if (!to.present()) to.Create();
  if (dense && !to.MakeDense()) return call.reply.Error(kDamaged);
  if (!to.RaiseAll(*registers)) return call.reply.Error(kDamaged);
  to.Store();
  Changed(call);
  call.reply.Simple("OK");
}

// ---- For tests of the server ----

// Returns whether it was sparse; nothing after an error reply.
std::optional<bool> StoreDense(Call& call, HllKey* hll) {
  const std::optional<bool> was_sparse = hll->MakeDense();
  if (!was_sparse) call.reply.Error(kDamaged);
  if (was_sparse.value_or(false)) {
    hll->Store(false);
    Changed(call);
  }
  return was_sparse;
}

void ReplyRegisters(Call& call, const HllKey& hll) {
  const auto registers = std::make_unique<Registers>();
  if (!MergeRegisters(hll.bytes(), registers.get())) return call.reply.Error(kDamaged);
  call.reply.Array(kRegisters);
  for (const uint8_t value : *registers) call.reply.Integer(value);
}

void PfDebug(Call& call) {
  const std::string_view what = call.words[1];
  HllKey hll(call, call.keys[0], FindToWrite(call, call.keys[0]));
  if (!hll.present()) return call.reply.Error("ERR The specified key does not exist");
  if (!hll.ok()) return;
  if (IsWord(what, "getreg")) {
    if (StoreDense(call, &hll).has_value()) ReplyRegisters(call, hll);
    return;
  }
  if (IsWord(what, "encoding")) return call.reply.Simple(IsDense(hll.bytes()) ? "dense" : "sparse");
  if (IsWord(what, "decode")) {
    if (IsDense(hll.bytes())) return call.reply.Error("ERR HLL encoding is not sparse");
    const auto text = SparseText(hll.bytes());
    return text ? call.reply.Bulk(*text) : call.reply.Error(kDamaged);
  }
  if (IsWord(what, "todense")) {
    if (const auto was_sparse = StoreDense(call, &hll)) call.reply.Integer(*was_sparse ? 1 : 0);
    return;
  }
  call.reply.Error("ERR Unknown PFDEBUG subcommand '" + std::string(what.substr(0, 128)) + "'");
}

// Counts 100,000 elements both ways, and looks at the error on the way.
void PfSelfTest(Call& call) {
  constexpr double kDeviation = 1.04 / 128;  // over the root of the registers
  std::string sparse = EmptyHll();
  std::string dense = *ToDense(sparse);
  for (int64_t count = 1; count <= 100'000; ++count) {
    const RegisterFloor floor = FloorOf("element " + std::to_string(count));
    if (DenseRegister(dense, floor.index) < floor.value) SetDenseRegister(dense, floor);
    if (!IsDense(sparse)) {
      RaiseSparse(&sparse, floor, 3000);
    } else if (DenseRegister(sparse, floor.index) < floor.value) {
      SetDenseRegister(sparse, floor);
    }
    if (count != 10 && count != 1000 && count != 100'000) continue;
    Registers a{};
    Registers b{};
    if (!MergeRegisters(sparse, &a) || !MergeRegisters(dense, &b) || a != b) {
      return call.reply.Error("ERR sparse and dense registers differ");
    }
    const double error = static_cast<double>(EstimateCount(a)) - static_cast<double>(count);
    if (std::abs(error) > std::max(1.0, 5 * kDeviation * static_cast<double>(count))) {
      return call.reply.Error("ERR the estimate is too far from " + std::to_string(count));
    }
  }
  call.reply.Simple("OK");
}

using enum CommandFlag;
using enum Category;
using enum KeyUse;

// clang-format off
constexpr Command kHyperLogLogCommands[] = {
    {"pfadd", -2, kWrite | kDenyOom | kFast, kHyperLogLog, "2.8.9", PfAdd,
     "Adds elements to a HyperLogLog.",
     {KeyAt(1, kReadWrite | kInsert)}},
    {"pfcount", -2, kReadOnly, kHyperLogLog, "2.8.9", PfCount,
     "Estimates the number of distinct elements in the union of HyperLogLogs.",
     {KeysFrom(1, kReadWrite | kAccess)}},
    {"pfdebug", 3, kWrite | kDenyOom | kAdmin, kHyperLogLog, "2.8.9", PfDebug,
     "Inspects the internals of a HyperLogLog.",
     {KeyAt(2, kReadWrite | kAccess)}},
    {"pfmerge", -2, kWrite | kDenyOom, kHyperLogLog, "2.8.9", PfMerge,
     "Merges HyperLogLogs into one.",
     {{KeyAt(1, kReadWrite | kAccess | kInsert), KeysFrom(2, kRead | kAccess)}}},
    {"pfselftest", 1, kAdmin, kHyperLogLog, "2.8.9", PfSelfTest,
     "Runs a self-test of the HyperLogLog implementation."},
};
// clang-format on

}  // namespace

std::span<const Command> HyperLogLogCommands() { return kHyperLogLogCommands; }

}  // namespace gossamer
