// A PendingImport is the persisted record of an unfinished slot import. The slots' keys are
// incomplete and hidden from clients.
//
// SOURCE: Valkey 9.1, cluster_migrateslots.c clusterRDBSaveSlotImports(). Thread safety: values.
#ifndef GOSSAMER_CORE_PERSISTENCE_PENDING_IMPORT_H_
#define GOSSAMER_CORE_PERSISTENCE_PENDING_IMPORT_H_

#include <string>
#include <vector>

#include "core/slots/slot_set.h"

namespace gossamer {

struct PendingImport {
  std::string name;  // the migration's name, the same length as a node ID
  SlotSet slots;
};

// Appends the first and the last slot of each range.
inline void AppendSlotRanges(const SlotSet& slots, std::vector<std::string>* words) {
  for (const SlotRange range : slots.Ranges()) {
    words->push_back(std::to_string(range.first));
    words->push_back(std::to_string(range.last));
  }
}

// Returns the command that begins the import. Replicas and files need no `source`.
inline std::vector<std::string> EstablishWords(const PendingImport& import,
                                               const std::string& source = "") {
  std::vector<std::string> words = {"CLUSTER", "SYNCSLOTS", "ESTABLISH"};
  if (!source.empty()) words.insert(words.end(), {"SOURCE", source});
  words.insert(words.end(), {"NAME", import.name, "SLOTSRANGE"});
  AppendSlotRanges(import.slots, &words);
  return words;
}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_PENDING_IMPORT_H_
