#include "core/reconcile/reconcile.h"

#include <algorithm>
#include <set>

#include "core/base/strings.h"
#include "core/base/words.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// An agent asks only a sample of a large cluster in each round. Gossip spreads what it finds.
constexpr size_t kSampleNodes = 8;

// After the loss of all volumes, the first pod of a cache forms the cluster again.
bool FormsCluster(const Survey& survey) {
  return survey.wanted().recreates_lost_shards && !survey.pods().empty() &&
         survey.pods()[0] == survey.wanted().self && !survey.UnownedSlots().empty();
}

class Targets {
 public:
  explicit Targets(const Survey& survey) : survey_(survey), wanted_(survey.wanted()) {}

  std::vector<Address> List() && {
    if (wanted_.is_job()) {
      AddForJob();
    } else {
      AddForAgent();
    }
    return {missing_.begin(), missing_.end()};
  }

 private:
  void Add(const Address& address) {
    if (address.port != 0 && !address.host.empty() && !survey_.observed().nodes.contains(address))
      missing_.insert(address);
  }
  void Add(const Shard& pods) {
    for (const Address& pod : pods) Add(pod);
  }
  // A pod is asked by name, as clients do. The names of other nodes may mean nothing here.
  void Add(const Entry& entry) {
    if (survey_.WithId(entry.id) != nullptr) return;
    const std::optional<Address> name = survey_.NamedAddress(entry);
    if (name && !survey_.observed().nodes.contains(*name)) return Add(*name);
    // A release in another Kubernetes cluster can even have the same names.
    const bool is_silent_pod =
        name && survey_.ShardOf(name->host) != nullptr && survey_.At(*name) == nullptr;
    if (!entry.down && (!is_silent_pod || wanted_.is_last_attempt)) Add(entry.address);
  }
  template <class T>
  void AddSample(const std::vector<T>& all) {
    for (size_t i = 0; i < std::min(all.size(), kSampleNodes); ++i)
      Add(all[(survey_.memory().rounds * kSampleNodes + i) % all.size()]);
  }
  void AddMembers() {
    if (!missing_.empty() || survey_.anchor() == nullptr) return;
    for (const auto& [id, entry] : survey_.anchor()->table) Add(entry);
  }

  void AddForJob() {
    Add(survey_.pods());
    if (wanted_.seed) Add(*wanted_.seed);
    for (const std::string& name : wanted_.leaving) Add(Address::Parse(name).value_or(Address()));
    AddMembers();
  }

  void AddForAgent() {
    const Shard* const shard = survey_.ShardOf(wanted_.self.host);
    if (wanted_.goal == Goal::kStart && shard != nullptr)
      Add(wanted_.is_last_attempt ? survey_.pods() : *shard);
    Add(wanted_.self);
    const Node* const self = survey_.At(wanted_.self);
    if (self == nullptr) return;
    const bool stops = wanted_.goal == Goal::kStop;
    std::vector<Entry> silent;
    for (const auto& [id, entry] : self->table) {
      if (entry.primary == self->self.id && (stops || self->holds_full_syncs())) Add(entry);
      if (id == self->self.primary && !stops) Add(entry);
      if (entry.silent) silent.push_back(entry);
    }
    if (stops && self->has_open_slots()) AddForJob();
    if (stops) return;
    AddSample(silent);
    AddSample(wanted_.watched);
    if (FormsCluster(survey_)) AddForJob();
    const Node* const primary = survey_.WithId(self->self.primary);
    const Node& leader = primary != nullptr ? *primary : *self;
    if (shard != nullptr && (leader.Number("sync_down") == 1 || survey_.HasLostCommittee(leader)))
      Add(*shard);
    if (!missing_.empty() || shard == nullptr || (self->owns_slots() && !self->may_be_stray()))
      return;
    if (primary != nullptr && primary->owns_slots()) return;
    Add(*shard);
    // Its primary may be too new to know its former ID.
    AddSample(survey_.pods());
    if (!missing_.empty() || survey_.OwnerOf(*shard) != nullptr) return;
    if (survey_.LostOwnerOf(*shard) != nullptr) AddForJob();
    if (survey_.anchor() == nullptr) return;
    for (const auto& [id, entry] : survey_.anchor()->table) {
      const Entry* const followed = survey_.anchor()->Find(entry.primary);
      if (followed != nullptr && survey_.ShardOf(entry.hostname) == shard) Add(*followed);
    }
  }

  const Survey& survey_;
  const Wanted& wanted_;
  std::set<Address> missing_;
};

}  // namespace

MaybeStep HealSelf(const Survey& survey) {
  const Node* const self = survey.At(survey.wanted().self);
  if (self == nullptr) return Wait(survey.WhySilent(survey.wanted().self));
  return FormsCluster(survey) ? Form(survey) : Heal(survey, *self, false);
}

absl::Status ParseMembers(std::string_view text, Wanted* wanted) {
  std::vector<Shard> shards;
  std::set<std::string> hosts;
  bool recreates = false;
  for (const std::string_view line : SplitWords(text, "\n")) {
    if (line == "recreate-lost-shards") {
      recreates = true;
      continue;
    }
    Shard shard;
    for (const std::string_view word : SplitWords(line)) {
      const std::optional<Address> pod = Address::Parse(word);
      if (!pod || !hosts.insert(pod->host).second)
        return absl::InvalidArgumentError(Quoted(word) +
                                          " is not HOST:PORT with a host of its own");
      shard.push_back(*pod);
    }
    if (!shard.empty()) shards.push_back(std::move(shard));
  }
  if (shards.empty() || shards.size() > kSlots)
    return absl::InvalidArgumentError("there must be 1 to 16384 shards");
  wanted->shards = std::move(shards);
  wanted->recreates_lost_shards = recreates;
  return absl::OkStatus();
}

std::vector<Address> AddressesToObserve(const Wanted& wanted, const Observation& observed,
                                        const Memory& memory) {
  const Survey survey(wanted, observed, memory);
  return Targets(survey).List();
}

Step NextStep(const Wanted& wanted, const Observation& observed, const Memory& memory) {
  const Survey survey(wanted, observed, memory);
  switch (wanted.goal) {
    case Goal::kHeal:
      return HealSelf(survey).value_or(Step());
    case Goal::kStart:
      return AwaitSuccessor(survey);
    case Goal::kStop:
      return StepDown(survey);
    case Goal::kApply:
      return Apply(survey);
    case Goal::kRetire:
      break;
  }
  return Retire(survey);
}

std::string WhyNotReady(const Wanted& wanted, const Observation& observed, bool name_is_current) {
  const Memory memory;
  const Survey survey(wanted, observed, memory);
  const Node* const self = survey.At(wanted.self);
  if (self == nullptr) return survey.WhySilent(wanted.self);
  if (self->Field("cluster_state") != "ok" || self->Number("cluster_slots_assigned") != kSlots) {
    const std::string cause = self->Field("cluster_sync_missing");
    return "not every slot is served" + (cause.empty() ? "" : ": " + cause);
  }
  if (self->owns_slots()) return survey.WhyNotInSync(*self);
  const Shard* const shard = survey.ShardOf(wanted.self.host);
  if (!self->self.is_replica && shard != nullptr && LeaderOf(survey, *shard) != self)
    return "it has not joined its shard";
  return name_is_current ? survey.WhyNoSuccessor(*self) : "its host name does not lead to it yet";
}

}  // namespace gossamer::reconcile
