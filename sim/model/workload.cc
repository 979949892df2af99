#include "sim/model/workload.h"

#include <string>
#include <utility>

#include "core/base/hash.h"
#include "sim/check/history/history_judge.h"
#include "sim/clients/mixed_clients.h"
#include "sim/clients/workload_history.h"
#include "sim/model/host/simulated_backend.h"

namespace gossamer::sim {

Workload::Workload(const WorkloadSpec& spec, Duration lag, uint64_t seed,
                   std::vector<uint32_t> beside, const Servers* servers, EventQueue* queue,
                   Trace* trace)
    : history_(std::make_unique<WorkloadHistory>(static_cast<size_t>(spec.keys))),
      data_(spec, lag, seed, servers, queue, &history_->writes),
      backend_(std::make_shared<SimulatedBackend>(servers, &data_)),
      clients_(spec, seed, std::move(beside), backend_, queue, &history_->writes) {
  judge_ = std::make_unique<HistoryJudge>(&data_.machines(), &data_.audit(), history_.get());
  data_.Connect([=, this](uint32_t node, const DataRequest& request, const DataReply& reply) {
    const uint64_t asked = (uint64_t{request.key} << 32) | request.version;
    const uint64_t answered = (uint64_t{reply.version} << 8) | static_cast<uint64_t>(reply.answer);
    trace->Record(TraceTag::kAnswer, queue->now(), node, CombineHash(asked, answered));
    clients_.OnAnswered(node, request, reply);
  });
}

Workload::~Workload() = default;

const WriteHistory& Workload::history() const { return history_->writes; }

void Workload::CheckDurability(const Scenario& scenario) { judge_->CheckDurability(scenario); }

void Workload::AddMixedClients(const Scenario& scenario, uint64_t seed, Trace* trace) {
  const WorkloadSpec& spec = *scenario.workload;
  if (!spec.mixed) return;
  judge_->CheckMixedClients(scenario);
  traffic::MixedClients::Listener listener;
  listener.on_reply = [this, trace](const traffic::Operation& operation) {
    if (trace->enabled()) {
      trace->Record(TraceTag::kAnswer, data_.machines().scheduler().now(), operation.node,
                    HashText(traffic::ReplyText(*operation.reply)));
    }
    judge_->OnReply(operation);
  };
  listener.on_protocol_error = [this](uint32_t node, const std::string& error) {
    judge_->OnProtocolError(node, error);
  };
  mixed_clients_ = std::make_unique<traffic::MixedClients>(
      spec, seed, &data_.machines(), backend_.get(), &history_->commands, std::move(listener));
}

void Workload::Handle(const TimedEvent& event) {
  if (event.kind == workload_kind::kDataTask) return data_.Handle(event);
  clients_.Handle(event);
}

ClientResult Workload::Finish() { return Finish(HazardLog()); }

ClientResult Workload::Finish(const HazardLog& hazards) {
  ClientResult result = clients_.Finish();
  const auto all_versions = [this](uint32_t node) { return data_.AllVersions(node); };
  judge_->Finish(hazards, clients_.stale_reads(), all_versions, &result);
  return result;
}

}  // namespace gossamer::sim
