// The reader takes typed values out of the tree, by the rows of keys.h. It is internal to the
// loader.
//
// It checks every value against its row. What is wrong goes to the sink with its
// place, and reading goes on, so that one load finds all mistakes of a file.
#ifndef GOSSAMER_SIM_SCENARIO_LOAD_READER_H_
#define GOSSAMER_SIM_SCENARIO_LOAD_READER_H_

#include <cstdint>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/scenario/load/keys.h"
#include "sim/scenario/load/loader.h"
#include "sim/scenario/load/tree.h"
#include "sim/scenario/types/diagnostics.h"
#include "sim/scenario/types/scenario.h"

namespace gossamer::sim {

void ErrorAt(DiagnosticSink* sink, const TreeNode& node, std::string message,
             std::string help = "");

// Returns the nearest of `words`, or all of them when none is near and they are few: "one of: a,
// b".
std::string NearestHelp(std::string_view word, const std::vector<std::string_view>& words);

// Says whether scenarios may give `text` to something as its name: letters, digits, '-', '_' and
// '.', not too many.
bool IsName(std::string_view text);

// Says what stands at a node, for messages: "a list", "text in quotes".
std::string_view KindText(const TreeNode& node);

struct LoadContext {
  DiagnosticSink* sink = nullptr;
  Scenario* scenario = nullptr;
  const TextReader* read = nullptr;
  // It is set when the cluster's size and zones, the duration, and the moment of the first incident
  // were read without an error, so that what refers to them can be checked.
  bool cluster_known = false;
  bool duration_known = false;
  bool timeline_known = false;
  // Targets may name what the items above them in the file add.
  int64_t added_nodes = 0;
  int64_t added_shards = 0;
  bool has_trigger = false;  // while the target of an item with `when` is read
  SettingsOf settings = SettingsOf::kModel;
  bool has_application = false;
};

// INVARIANT: from <= to.
struct TimeRange {
  Duration from;
  Duration to;
};

// A MapReader reads a map of the file by one section of the table. Its constructor reports keys
// that the section does not have and required ones that are missing.
class MapReader {
 public:
  // `node` and `context` must outlive the reader.
  MapReader(const TreeNode& node, Section section, LoadContext* context);

  // These read keys into *object by their rows, and return whether all values were valid. The
  // second takes the rows that have not been read yet, in their order. REQUIRES: the section
  // describes an Object.
  template <class Object>
  bool ReadKeys(std::initializer_list<std::string_view> keys, Object* object) {
    return ReadRows(keys, DefaultObject<Object>, object);
  }
  template <class Object>
  bool ReadAll(Object* object) {
    return ReadOtherRows(DefaultObject<Object>, object);
  }
  // After them, these say whether the map has an invalid value for the key, or a valid one.
  bool Rejected(std::string_view key) const;
  bool Took(std::string_view key) const { return Has(key) && !Rejected(key); }

  // Returns false if the node is no map; it has been reported then, and nothing can be read.
  bool ok() const { return node_->kind == TreeNode::Kind::kMap; }
  const TreeNode& node() const { return *node_; }
  DiagnosticSink* sink() const { return context_->sink; }
  LoadContext* context() const { return context_; }
  bool Has(std::string_view key) const { return node_->Find(key) != nullptr; }
  // Returns the value under `key`, or null. It is null also for a YAML null, which is reported.
  const TreeNode* Value(std::string_view key) const;
  // Returns the node of the key itself, for messages, or the map's own when the key is absent.
  const TreeNode& KeyNode(std::string_view key) const;

  // Reports the keys of the section that this kind of item does not take.
  void RefuseForeignKeys(const KindInfo& kind,
                         std::initializer_list<std::string_view> common) const;

  // Each Read takes the value under a key whose row has a fitting type, and returns whether it is
  // there and valid; otherwise *out stays. REQUIRES: the section has the key. Types: kText, kWord,
  // kMetric.
  bool Read(std::string_view key, std::string* out) const;
  bool Read(std::string_view key, bool* out) const;         // kBoolean
  bool Read(std::string_view key, int64_t* out) const;      // kInteger
  bool Read(std::string_view key, uint32_t* out) const;     // kInteger, kFactor (percent)
  bool Read(std::string_view key, uint64_t* out) const;     // kSeed, kRate, kSize
  bool Read(std::string_view key, Duration* out) const;     // kDuration, kOffset, kMoment
  bool Read(std::string_view key, TimeRange* out) const;    // kMoments
  bool Read(std::string_view key, Ppm* out) const;          // kShare
  bool Read(std::string_view key, LatencySpec* out) const;  // kLatency
  bool Read(std::string_view key,
            std::vector<int64_t>* out) const;  // kNumbers, kNodes: sorted, without repeats
  bool Read(std::string_view key, std::vector<std::string>* out) const;  // kNames, kZones
  // kConfig, kDirectives: the valid entries are taken, whatever the others are.
  bool Read(std::string_view key, std::map<std::string, std::string>* out) const;
  bool Read(std::string_view key, Target* out) const;
  // Reads an enum, whose values are in the order of the row's words, or the row's child section.
  template <class T>
  bool Read(std::string_view key, T* out) const {
    if constexpr (std::is_enum_v<T>) {
      const std::optional<size_t> index = WordIndex(key);
      if (index) *out = static_cast<T>(*index);
      return index.has_value();
    } else {
      return ReadChild(key, DefaultObject<T>, out);
    }
  }
  template <class T>
  bool Read(std::string_view key, std::optional<T>* out) const {
    T value{};
    if (!Read(key, &value)) return false;
    *out = std::move(value);
    return true;
  }

  // Returns a reader of the map under `key`, by the row's child section. There is none if the key
  // is absent, or if its value is no map, which is reported.
  std::optional<MapReader> Child(std::string_view key) const;
  // Returns the scalar under `key`, or null; what is no scalar is reported. With `number`, text in
  // quotes is refused.
  const TreeNode* Scalar(std::string_view key, bool number = false) const;
  // Returns the items of a list under `key`, or none when it is no list, which is reported.
  std::vector<const TreeNode*> List(std::string_view key) const;

 private:
  // REQUIRES: the row exists, and has one of `types` if there are any.
  const KeyInfo& Row(std::string_view key, std::initializer_list<ValueType> types = {}) const;
  void CheckKeys();
  bool ReadRow(const KeyInfo& row, DefaultObjectOf type, void* object);
  bool ReadRows(std::initializer_list<std::string_view> keys, DefaultObjectOf type, void* object);
  bool ReadOtherRows(DefaultObjectOf type, void* object);
  bool ReadChild(std::string_view key, DefaultObjectOf type, void* object) const;
  std::optional<size_t> WordIndex(std::string_view key) const;

  const TreeNode* node_;
  const SectionInfo* section_;
  LoadContext* context_;
  std::vector<std::string_view> read_;  // the keys, also absent ones
  std::vector<std::string_view> rejected_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_SCENARIO_LOAD_READER_H_
