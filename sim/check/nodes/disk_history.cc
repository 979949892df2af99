#include "sim/check/nodes/disk_history.h"

#include "absl/strings/str_cat.h"

namespace gossamer::sim::traffic {

std::optional<uint32_t> FindDifference(const Values& values, const DataSet& data,
                                       const DataSet& before, const Step* next, Expiry now) {
  for (uint32_t key = 0; key < data.size(); ++key) {
    if (values.Matches(before[key], data[key], now)) continue;
    if (next == nullptr || next->touched.empty() || !next->touched[key]) return key;
    const ValueId after = (*next->after)[key];
    // An expired key may be removed and written again in one step.
    const bool on_the_way =
        values.Matches(after, data[key], now) || values.IsRemainder(before[key], data[key]);
    if (!on_the_way) return key;
  }
  return std::nullopt;
}

DiskHistory::DiskHistory(size_t keys) : steps_{{std::make_shared<const DataSet>(keys, kAbsent)}} {}

void DiskHistory::Promised(Promise promise, size_t step, const std::string& why) {
  if (step > of(promise).step) of(promise) = {step, why};
  if (promise == Promise::kSynced) Promised(Promise::kWritten, step, why);
}

std::string DiskHistory::Check(const Values& values, const DataSet& loaded, Promise promise,
                               Expiry now) const {
  const Floor& floor = floors_[static_cast<size_t>(promise)];
  const auto difference = [&](size_t step) {
    return FindDifference(values, loaded, *steps_[step].after,
                          step == last() ? nullptr : &steps_[step + 1], now);
  };
  size_t found = steps_.size();
  while (found > 0 && difference(found - 1)) --found;
  if (found > floor.step) return {};
  const size_t wanted = found == 0 ? last() : floor.step;
  const uint32_t key = difference(wanted).value_or(0);
  const std::string values_text =
      absl::StrCat(KeyName(key), " is ", values.Shown(loaded[key]), " instead of ",
                   values.Shown((*steps_[wanted].after)[key]));
  if (found == 0) return "has data that the node never had; against its last data, " + values_text;
  return absl::StrCat("has data that are older than promised; ", values_text, ", despite ",
                      floor.why);
}

}  // namespace gossamer::sim::traffic
