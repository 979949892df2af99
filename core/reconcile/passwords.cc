#include "core/reconcile/passwords.h"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "core/reconcile/survey.h"

namespace gossamer::reconcile {

std::string CommonPassword(const std::vector<std::string>& passwords, const Observation& observed) {
  for (const std::string& password : passwords) {
    const auto accepts = [&password](const auto& node) {
      return !node.second.ok() || node.second->login.Accepts(password);
    };
    if (std::ranges::all_of(observed.nodes, accepts)) return password;
  }
  return passwords.empty() ? "" : passwords.front();
}

void PasswordChange::Want(const std::vector<std::string>& passwords) {
  if (passwords.empty() || std::ranges::equal(passwords, std::span(known_).first(wanted_))) return;
  std::erase_if(known_,
                [&](const std::string& one) { return std::ranges::contains(passwords, one); });
  known_.insert(known_.begin(), passwords.begin(), passwords.end());
  wanted_ = passwords.size();
  peers_.clear();
}

bool PasswordChange::IsSettled(const Login& login) const {
  const bool uses_old = login.used != known_.front() && std::ranges::contains(known_, login.used);
  return login.Accepts(known_.front()) && !uses_old;
}

bool PasswordChange::AllAccept(const std::string& password) const {
  return std::ranges::all_of(peers_,
                             [&](const auto& peer) { return peer.second.Accepts(password); });
}

// A pod that is down is not waited for: it reads the Secret before it needs a login again.
void PasswordChange::NotePeers(const Survey& survey, const Node& self) {
  std::set<std::string> running;
  for (const auto& [id, entry] : self.table) {
    if (!entry.down) running.insert(entry.hostname);
  }
  unsettled_.clear();
  for (const Address& pod : survey.pods()) {
    if (const Node* node = survey.At(pod)) peers_[pod.host] = node->login;
    if (!running.contains(pod.host)) {
      peers_.erase(pod.host);
    } else if (!peers_.contains(pod.host) || !IsSettled(peers_.at(pod.host))) {
      unsettled_.push_back(pod);
    }
  }
}

std::optional<Step> PasswordChange::Next(const Survey& survey) {
  const Node* const self = survey.At(survey.wanted().self);
  // A server that needs no password must not get one behind the back of its clients.
  if (self == nullptr || wanted_ == 0 || self->login.hashes.empty()) return std::nullopt;
  for (const std::string& password : std::span(known_).first(wanted_)) {
    if (!self->login.Accepts(password))
      return Send(*self, "accepts a new password", {"ACL", "SETUSER", "default", ">" + password});
  }
  NotePeers(survey, *self);
  const std::string& used = self->login.used;
  const bool knows_all = std::ranges::all_of(
      unsettled_, [this](const Address& pod) { return peers_.contains(pod.host); });
  if (std::ranges::contains(known_, used) && (knows_all || !AllAccept(used))) {
    const auto best = std::ranges::find_if(known_, [this](auto& one) { return AllAccept(one); });
    if (best != known_.end() && *best != used)
      return Send(*self, "logs in with another password", {"CONFIG", "SET", "masterauth", *best});
  }
  if (known_.size() == wanted_) {
    if (IsSettled(self->login) && AllAccept(known_.front())) unsettled_.clear();
    return std::nullopt;
  }
  if (!unsettled_.empty())
    return Wait("an old password stays until " + unsettled_.front().Text() + " uses the new one");
  if (!self->login.Accepts(known_.back())) {
    known_.pop_back();
    return std::nullopt;
  }
  GOSSAMER_CHECK(self->login.Accepts(known_.front()));
  return Send(*self, "drops an old password", {"ACL", "SETUSER", "default", "<" + known_.back()});
}

}  // namespace gossamer::reconcile
