#include <algorithm>
#include <set>
#include <utility>

#include "core/base/strings.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {
namespace {

// The volume may be used again, so its files must not keep the old keys. The reset has removed them
// from memory; FLUSHALL also reaches the append-only file, and ends a snapshot that is under way.
Step WithReset(const Node& node, Step step) {
  step.commands.push_back({node.address, {"CLUSTER", "RESET", "HARD"}, true});
  step.commands.push_back({node.address, {"FUNCTION", "FLUSH"}, true, Command::Kind::kBestEffort});
  step.commands.push_back({node.address, {"FLUSHALL"}, true, Command::Kind::kBestEffort});
  step.commands.push_back({node.address, {"SAVE"}, true});
  return step;
}

class Retirement {
 public:
  // REQUIRES: the survey has an anchor.
  explicit Retirement(const Survey& survey)
      : survey_(survey), seed_(*survey.anchor()), members_(survey.Members()) {
    for (const std::string& name : survey.wanted().leaving) {
      const std::optional<Address> address = Address::Parse(name);
      for (const Node* node : members_) {
        for (const auto& [id, entry] : node->table) {
          // The address of a silent entry may have passed to another node.
          const Node* const own = survey.WithId(id);
          const Entry& latest = own != nullptr ? own->self : entry;
          if (id == name ||
              (address && (latest.address == *address || survey.NamedAddress(latest) == address))) {
            leaving_.insert(id);
            known_names_.insert(name);
          }
        }
      }
    }
  }

  Step Next() const {
    if (Leaves(&seed_)) return {Step::Kind::kFail, "the first node must stay"};
    if (MaybeStep step = CheckOutsiders()) return *step;
    if (leaving_.empty()) return {Step::Kind::kDone, "none of these nodes is a member any more"};
    if (survey_.wanted().only_checks)
      return {Step::Kind::kFail, survey_.HostnameOf(*leaving_.begin()) + " is still a member"};
    for (const auto rule : {&Retirement::AwaitMembers, &Retirement::CheckMinReplicas,
                            &Retirement::HandOver, &Retirement::Drain, &Retirement::AwaitCopies}) {
      if (MaybeStep step = (this->*rule)()) return *step;
    }
    if (!survey_.memory().has_lingered)
      return {Step::Kind::kLinger, "the leaving nodes redirect their clients"};
    return RemoveOne();
  }

 private:
  bool Leaves(const Node* node) const { return leaving_.contains(node->self.id); }

  std::vector<const Node*> StayingReplicasOf(const std::string& id) const {
    std::vector<const Node*> replicas = survey_.ReplicasOf(id);
    std::erase_if(replicas, [this](const Node* node) { return Leaves(node); });
    return replicas;
  }

  // Success lets Helm delete the pods, so ignorance must not pass for "no member".
  MaybeStep CheckOutsiders() const {
    for (const std::string& name : survey_.wanted().leaving) {
      const auto asked = survey_.observed().nodes.find(Address::Parse(name).value_or(Address()));
      const bool answers = asked != survey_.observed().nodes.end() && asked->second.ok();
      const Node* const node = answers ? &*asked->second : nullptr;
      const bool is_outside = answers && seed_.Find(node->self.id) == nullptr;
      if (seed_.AssignedSlots().count() < kSlots && !(answers && node->table.size() == 1))
        return Wait(seed_.address.Text() + " does not see an owner for every slot");
      if (is_outside && node->owns_slots())
        return Step{Step::Kind::kFail, name + " has slots, but the first node does not know it"};
      const bool is_meant =
          answers && (survey_.At(asked->first) != nullptr || node->self.address == asked->first);
      if (is_outside && is_meant && !survey_.wanted().only_checks && !Leaves(node) &&
          node->Find(seed_.self.id) != nullptr)
        return WithReset(*node, {Step::Kind::kSend, node->address.Text() + " is reset"});
      if (answers && !is_outside && !Leaves(node))
        return Wait(name + " leads to the member " + node->self.id +
                    ", which does not announce that name; give its ID");
      const bool has_left = answers && node->table.size() == 1;
      if (!known_names_.contains(name) && !has_left && !survey_.wanted().skips_unknown_nodes &&
          !survey_.memory().has_sent_commands)
        return Step{Step::Kind::kFail,
                    name + " is no member; correct the name, or omit it if that node has left"};
    }
    return std::nullopt;
  }

  MaybeStep AwaitMembers() const {
    for (const auto& [id, entry] : seed_.table) {
      if (survey_.WithId(id) != nullptr) continue;
      const bool is_lost = survey_.ReplacementOf(entry) != nullptr;
      const bool is_needed = !entry.slots.empty() || (leaving_.contains(entry.primary) &&
                                                      !leaving_.contains(id) && !is_lost);
      if (is_needed || (!entry.down && !is_lost))
        return Wait(survey_.WhySilent(survey_.NamedAddress(entry).value_or(entry.address)));
    }
    return std::nullopt;
  }

  // A primary never drops a copy below min-sync-replicas, so it would wait for this one forever.
  MaybeStep CheckMinReplicas() const {
    for (const Node* node : members_) {
      if (!node->owns_slots() || !node->has_record()) continue;
      const int64_t left = std::ssize(StayingReplicasOf(node->self.id)) + (Leaves(node) ? 0 : 1);
      const bool shrinks = left <= std::ssize(survey_.ReplicasOf(node->self.id));
      if (!shrinks || left == 0 || left > node->Number("min-sync-replicas")) continue;
      return Step{Step::Kind::kFail,
                  "the shard of " + node->address.Text() +
                      " would have fewer replicas than min-sync-replicas; lower that first"};
    }
    return std::nullopt;
  }

  MaybeStep HandOver() const {
    for (const std::string& id : leaving_) {
      const std::vector<const Node*> replicas = StayingReplicasOf(id);
      if (replicas.empty()) continue;
      const Node* const node = survey_.WithId(id);
      const Node& first = *replicas[0];
      if (node != nullptr && node->self.is_replica)
        return Wait(first.address.Text() + " still follows its former primary");
      if (node == nullptr || !node->owns_slots()) {
        if (first.has_keys)
          return Wait(first.address.Text() + " has keys of a shard without slots");
        // Such a shard has no elections.
        return Send(first, "leaves its empty primary", {"CLUSTER", "RESET", "SOFT"});
      }
      if (MaybeStep step = SpreadNews(survey_)) return step;
      if (const Node* successor = survey_.BestSuccessor(replicas)) return FailOver(*successor);
      return Wait(first.address.Text() + " cannot take over: " + survey_.WhyNoSuccessor(first));
    }
    return std::nullopt;
  }

  MaybeStep Drain() const {
    if (MaybeStep step = SettleSlots(survey_)) return step;
    std::vector<const Node*> owners = members_;
    std::erase_if(owners,
                  [this](const Node* node) { return !Leaves(node) || !node->owns_slots(); });
    return owners.empty() ? std::nullopt : MoveSlots(survey_, owners);
  }

  // The leaving nodes may be a majority of a committee, which has to replace one before the next.
  MaybeStep AwaitCopies() const {
    for (const Node* node : members_) {
      if (Leaves(node) || (!node->owns_slots() && !node->self.is_replica)) continue;
      std::string why = survey_.WhyNotInSync(*node);
      const std::string named =
          node->Field("sync_committee_nodes") + "," + node->Field("sync_in_sync_nodes");
      for (const std::string_view id : SplitWords(named, ",")) {
        if (node->owns_slots() && node->Find(std::string(id)) == nullptr)
          why = "a removed node is on its committee";
      }
      if (!why.empty()) return Wait(node->address.Text() + " is not ready: " + why);
    }
    return std::nullopt;
  }

  // The reset comes last, or the node's agent would take it for one that has lost its volume.
  Step RemoveOne() const {
    const auto order = [this](const std::string& id) {
      const auto knows = [&id](const Node* node) { return node->Find(id) != nullptr; };
      const auto follows = [&id](const auto& line) { return line.second.primary == id; };
      return std::pair(!survey_.ReplicasOf(id).empty() || std::ranges::any_of(seed_.table, follows),
                       std::ranges::count_if(members_, knows));
    };
    const std::string& id = *std::ranges::min_element(leaving_, {}, order);
    const Node* const gone = survey_.WithId(id);
    Step step{Step::Kind::kSend,
              gone != nullptr
                  ? gone->address.Text() + " leaves"
                  : id + " leaves without a reset; delete its volume claim if it has one"};
    for (const Node* node : members_) CheckRemoval(*node, id, &step);
    for (const Node* node : members_) {
      if (node->self.id == id) continue;
      // FORGET fails if gossip has been faster, so only the table tells whether it has worked.
      step.commands.push_back(
          {node->address, {"CLUSTER", "FORGET", id}, true, Command::Kind::kBestEffort});
      step.commands.push_back({node->address, {id}, true, Command::Kind::kCheckForgotten});
    }
    return gone == nullptr ? step : WithReset(*gone, std::move(step));
  }

  const Survey& survey_;
  const Node& seed_;
  const std::vector<const Node*> members_;
  std::set<std::string> leaving_;      // IDs that some member knows
  std::set<std::string> known_names_;  // of those nodes, as they were given
};

}  // namespace

Step Retire(const Survey& survey) {
  if (survey.anchor() == nullptr)
    return Wait(survey.WhySilent(survey.wanted().seed.value_or(Address())));
  return Retirement(survey).Next();
}

}  // namespace gossamer::reconcile
