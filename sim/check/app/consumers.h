// FindStoppedConsumers() looks for queues and subscriptions that a process was consuming before a
// fault, and no longer consumes although there is work. Thread safety: pure functions.
#ifndef GOSSAMER_SIM_CHECK_APP_CONSUMERS_H_
#define GOSSAMER_SIM_CHECK_APP_CONSUMERS_H_

#include <map>
#include <span>
#include <vector>

#include "core/base/time.h"
#include "sim/check/app/application_log.h"
#include "sim/check/app/circumstances.h"
#include "sim/check/app/symptoms.h"

namespace gossamer::sim::app {

// What all copies of an application have put into each source and taken from it.
class Messages {
 public:
  explicit Messages(std::span<const CopyLog> copies);

  // Returns the messages that a consumer of this source could get. Its times are sorted. Only a
  // queue has `received`, since any copy may take its messages.
  Source For(const SourceKey& key) const;

 private:
  std::map<SourceKey, Source> sources_;
};

// Also counts the messages that subscribers have missed.
void FindStoppedConsumers(const Circumstances& run, const Messages& messages, Symptoms* found);

}  // namespace gossamer::sim::app

#endif  // GOSSAMER_SIM_CHECK_APP_CONSUMERS_H_
