#include "sim/check/data/list_versions.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "sim/clients/key_values.h"

namespace gossamer::sim::judge {

std::vector<BrokenPromise> LinkListVersions(const KeyReadings& keys, WriteHistory* history) {
  const auto link = [history](uint32_t version, uint32_t before) {
    history->Run(version, before, history->at(version).node, history->at(version).run_at);
  };
  std::vector<BrokenPromise> wrong;
  std::map<uint32_t, std::vector<uint32_t>> kept;  // by key, from version 0 on
  for (const auto& [key, reading] : keys) {
    std::vector<uint32_t>& linked = kept[key] = {0};
    for (const uint32_t version : reading.versions) {
      if (version < history->size() && history->at(version).key == key &&
          !history->survived(version)) {
        link(version, linked.back());
        history->Survive(linked.emplace_back(version));
      } else if (wrong.size() < ClientResult::kNamed) {
        wrong.push_back(
            {reading.node, absl::StrCat("a write was applied twice or never sent; version ",
                                        version, " in ", KeyText(key), " on node ", reading.node)});
      }
    }
  }
  std::multimap<std::tuple<uint32_t, uint32_t, uint32_t>, uint32_t> lost;  // by key, node and depth
  for (uint32_t version = 1; version < history->size(); ++version) {
    const WriteHistory::Write& write = history->at(version);
    if (!history->survived(version) && write.depth != 0 && kept.contains(write.key))
      lost.insert({{write.key, write.node, write.depth}, version});
  }
  // A lost write follows the lost one before it on its node, or else the survivor at that place.
  for (const auto& [place, version] : lost) {
    const auto [key, node, depth] = place;
    const std::vector<uint32_t>& survivors = kept.at(key);
    const auto before = lost.find({key, node, depth - 1});
    link(version, before != lost.end() ? before->second
                                       : survivors[std::min<size_t>(depth, survivors.size()) - 1]);
  }
  return wrong;
}

}  // namespace gossamer::sim::judge
