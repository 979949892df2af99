#include "tools/gossamer_reconcile/pod_api.h"

#include <initializer_list>
#include <utility>
#include <vector>

#include "tools/gossamer_reconcile/system.h"
#include "tools/os/server_clock.h"

namespace gossamer::reconcile {
namespace {

using Json = nlohmann::json;

constexpr Duration kApiTimeout = Seconds(20);
constexpr Duration kReadyLifetime = Seconds(30);
constexpr Duration kUnreadyLifetime = Seconds(2);

// Returns null for a missing field.
Json FieldOf(const Json& object, std::initializer_list<const char*> path) {
  const Json* value = &object;
  for (const char* key : path) {
    const auto found = value->find(key);
    if (found == value->end()) return {};
    value = &*found;
  }
  return *value;
}

std::string TextOf(const Json& object, std::initializer_list<const char*> path) {
  const Json value = FieldOf(object, path);
  return value.is_string() ? value.get<std::string>() : "";
}

std::string NameOf(const Address& pod) { return pod.host.substr(0, pod.host.find('.')); }

}  // namespace

absl::StatusOr<Json> PodApi::CallApi(const std::string& method, const std::string& group,
                                     const std::string& object, const Json& body) {
  const std::string account = Variable("ACCOUNT");
  const std::string url =
      Variable("API") + group + "/namespaces/" + Variable("NAMESPACE") + "/" + object;
  std::vector<std::string> curl = {"curl", "--silent", "--show-error", "--noproxy", "*", url};
  curl.insert(curl.end(), {"--request", method, "--cacert", account + "/ca.crt", "--header", "@-"});
  if (!body.is_null()) curl.insert(curl.end(), {"--data", body.dump()});
  // The token stays off the command line.
  const std::string type = method == "PATCH" ? "merge-patch+json" : "json";
  const std::string headers = "Content-Type: application/" + type + "\nAuthorization: Bearer " +
                              FileText(account + "/token");
  const absl::StatusOr<std::string> text = RunProgram(std::move(curl), headers, kApiTimeout);
  if (!text.ok()) return text.status();
  Json reply = Json::parse(*text, nullptr, /*allow_exceptions=*/false);
  if (!reply.is_object()) return absl::UnavailableError(url + " has returned no JSON object");
  if (TextOf(reply, {"status"}) != "Failure") return reply;
  const std::string reason = TextOf(reply, {"reason"});
  const std::string message = TextOf(reply, {"message"});
  if (reason == "NotFound") return absl::NotFoundError(message);
  if (reason != "Forbidden" && reason != "Unauthorized") return absl::UnavailableError(message);
  denial_.Update(absl::PermissionDeniedError(message));
  return absl::PermissionDeniedError(message);
}

absl::StatusOr<std::string> PodApi::RevisionOf(const std::string& stateful_set) {
  if (revisions_.contains(stateful_set)) return revisions_[stateful_set];
  const absl::StatusOr<Json> set = CallApi("GET", "/apis/apps/v1", "statefulsets/" + stateful_set);
  if (!set.ok()) return set.status();
  const std::string revision = TextOf(*set, {"status", "updateRevision"});
  if (revision.empty() ||
      FieldOf(*set, {"status", "observedGeneration"}) != FieldOf(*set, {"metadata", "generation"}))
    return absl::UnavailableError("its StatefulSet has not been processed yet");
  return revisions_[stateful_set] = revision;
}

absl::StatusOr<PodStatus> PodApi::Fetch(const Address& pod) {
  pods_.erase(pod);
  const std::string name = NameOf(pod);
  const absl::StatusOr<Json> object = CallApi("GET", "/api/v1", "pods/" + name);
  if (!object.ok()) return object.status();
  if (!TextOf(*object, {"metadata", "deletionTimestamp"}).empty())
    return absl::UnavailableError("it is terminating");
  const absl::StatusOr<std::string> revision = RevisionOf(name.substr(0, name.rfind('-')));
  if (!revision.ok()) return revision.status();
  PodStatus status;
  status.outdated =
      TextOf(*object, {"metadata", "labels", "controller-revision-hash"}) != *revision;
  for (const Json& condition : FieldOf(*object, {"status", "conditions"})) {
    if (TextOf(condition, {"type"}) == "Ready")
      status.ready = TextOf(condition, {"status"}) == "True";
  }
  pods_[pod] = {status, TextOf(*object, {"metadata", "uid"}),
                TextOf(*object, {"metadata", "resourceVersion"}),
                server::MonotonicNow() + (status.ready ? kReadyLifetime : kUnreadyLifetime)};
  return status;
}

void PodApi::Observe(const Wanted& wanted, Observation* observed) {
  revisions_.clear();
  for (const Shard& shard : wanted.shards) {
    for (const Address& pod : shard) {
      const auto known = pods_.find(pod);
      const bool valid = known != pods_.end() &&
                         server::MonotonicNow() < known->second.valid_until &&
                         (!known->second.status.ready || observed->nodes.at(pod).ok());
      observed->pods[pod] = valid ? known->second.status : Fetch(pod);
    }
  }
}

absl::Status PodApi::End(const Address& pod, bool evict) {
  Json options;
  options["preconditions"]["uid"] = pods_[pod].uid;
  options["preconditions"]["resourceVersion"] = pods_[pod].resource_version;
  pods_.erase(pod);
  const std::string object = "pods/" + NameOf(pod);
  if (!evict) return CallApi("DELETE", "/api/v1", object, options).status();
  Json eviction = {{"apiVersion", "policy/v1"}, {"kind", "Eviction"}, {"deleteOptions", options}};
  eviction["metadata"]["name"] = NameOf(pod);
  return CallApi("POST", "/api/v1", object + "/eviction", eviction).status();
}

absl::StatusOr<std::string> PodApi::ReadConfigMap(const std::string& name, const char* key) {
  const absl::StatusOr<Json> object = CallApi("GET", "/api/v1", "configmaps/" + name);
  if (absl::IsNotFound(object.status())) return "";
  if (!object.ok()) return object.status();
  return TextOf(*object, {"data", key});
}

absl::Status PodApi::ScaleToZero(const std::string& deployment) {
  Json patch;
  patch["spec"]["replicas"] = 0;
  const absl::Status patched =
      CallApi("PATCH", "/apis/apps/v1", "deployments/" + deployment + "/scale", patch).status();
  return absl::IsNotFound(patched) ? absl::OkStatus() : patched;
}

}  // namespace gossamer::reconcile
