#include "core/sync/roles/contacts.h"

#include <algorithm>
#include <utility>

namespace gossamer::sync_replication {

void Contacts::Set(std::vector<std::string> nodes, bool calm) {
  review_due_ = false;
  nodes_ = std::move(nodes);
  std::erase_if(schedules_,
                [this](const auto& one) { return !std::ranges::binary_search(nodes_, one.first); });
  if (std::exchange(calm_, calm) && !calm) {
    calm_until_ = facts_.now;
    AskAgain();
  }
}

bool Contacts::IsDue(const std::string& node, Instant now) const {
  const auto found = schedules_.find(node);
  return found == schedules_.end() || found->second.serial != serial_ ||
         now >= found->second.next_at;
}

void Contacts::OnAnswer(const std::string& node, const Question& question, const Answer& answer) {
  constexpr Duration kHeartbeat = Millis(500);
  constexpr Duration kRetry = Millis(100);
  const bool leads = question.request.kind == Request::Kind::kLead;
  const Duration pause = leads                 ? (answer.preparing ? kRetry : kHeartbeat)
                         : calm_               ? Seconds(node == facts_.view.primary ? 1 : 5)
                         : facts_.has_record() ? kRetry
                                               : Seconds(1);
  schedules_[node] = {question.serial, question.sent_at + pause, answer.seat};
}

bool Contacts::HearsMajority() const {
  return facts_.has_record() && IsMajority(facts_.record()->seats, [this](const Holder& one) {
           const auto found = schedules_.find(one.node);
           return facts_.IsMySeat(one) ||
                  (found != schedules_.end() && found->second.seat == one.id &&
                   facts_.now < found->second.next_at + Seconds(1));
         });
}

}  // namespace gossamer::sync_replication
