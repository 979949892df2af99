// A PasswordChange makes one server follow the passwords of its Secret, without a restart.
//
// The server accepts a new password at once, logs in with it when all pods accept it, and drops
// one that has left the Secret when no pod uses that any more. Other passwords of the user
// `default` are an operator's, and stay. Thread safety: none.
#ifndef GOSSAMER_CORE_RECONCILE_PASSWORDS_H_
#define GOSSAMER_CORE_RECONCILE_PASSWORDS_H_

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/reconcile/reconcile.h"

namespace gossamer::reconcile {

class Survey;

// Returns the first of `passwords` that all nodes accept, or else the first. It is empty without
// any.
std::string CommonPassword(const std::vector<std::string>& passwords, const Observation& observed);

class PasswordChange {
 public:
  // `known` is what known() returned in an earlier process.
  explicit PasswordChange(std::vector<std::string> known) : known_(std::move(known)) {}

  // The current password comes first. An empty list, as of a deleted Secret, changes nothing.
  void Want(const std::vector<std::string>& passwords);
  // Returns the passwords with which to log in: the wanted ones, and those that were wanted before.
  const std::vector<std::string>& known() const { return known_; }
  // Returns the pods whose state the next step waits for.
  const std::vector<Address>& unsettled() const { return unsettled_; }

  std::optional<Step> Next(const Survey& survey);

 private:
  void NotePeers(const Survey& survey, const Node& self);
  bool IsSettled(const Login& login) const;
  bool AllAccept(const std::string& password) const;

  std::vector<std::string> known_;
  size_t wanted_ = 0;                   // so many of known_
  std::map<std::string, Login> peers_;  // by host name, since the last change of the Secret
  std::vector<Address> unsettled_;
};

}  // namespace gossamer::reconcile

#endif  // GOSSAMER_CORE_RECONCILE_PASSWORDS_H_
