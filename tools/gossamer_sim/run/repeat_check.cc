#include "tools/gossamer_sim/run/repeat_check.h"

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "sim/model/common/application.h"
#include "sim/model/common/guest_programs.h"
#include "sim/model/world.h"

namespace gossamer::tool {

void RepeatCheck::OnRecord(const sim::TraceRecord& record) {
  const auto hash = static_cast<uint32_t>(CombineHash(record.who, record.what));
  if (!compared_) return hashes_.push_back(hash);
  const size_t index = (*compared_)++;
  if (!difference_ && (index >= hashes_.size() || hashes_[index] != hash)) difference_ = record;
}

std::string RepeatCheck::Repeat(const sim::Scenario& scenario, sim::RunOptions options,
                                Instant end) {
  compared_ = 0;
  options.sink = this;
  options.stop_at = end - Instant{};
  const sim::RunResult result = sim::World(scenario, options, {}).Run();
  if (!result.error.ok()) return std::string(result.error.message());
  if (!difference_ || difference_->at >= end) return {};
  const std::string when = absl::StrCat("at ", difference_->at.us, "us");
  if (difference_->tag != sim::TraceTag::kSystemCall) return "the first difference is " + when;
  const auto number = static_cast<uint32_t>(difference_->who);
  const uint64_t machine = difference_->who >> 32;
  const bool of_node = machine < sim::kNoServer;
  const std::string call(of_node ? options.programs->NameOfCall(number)
                                 : options.application->NameOfCall(number));
  return absl::StrCat("the first differing call is ", call,
                      of_node ? absl::StrCat(" on node ", machine) : " of the application", " ",
                      when);
}

}  // namespace gossamer::tool
