#include "tools/guest/app/cluster_names.h"

#include <arpa/inet.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace gossamer::guest {

uint32_t IpOfText(const std::string& text) { return ntohl(inet_addr(text.c_str())); }

void ClusterNames::Start() {
  if (Delay().us > 0) Watch();
}

Duration ClusterNames::Delay() const {
  const std::optional<sim::GroupSpec>& group = world_.scenario->group;
  const bool has_endpoint = group && group->control == sim::GroupSpec::Control::kEndpoint;
  return world_.scenario->app->dns_delay + (has_endpoint ? group->dns_ttl : Duration{});
}

std::vector<HostName> ClusterNames::All() const {
  std::vector<HostName> names;
  HostName sentinels = {"sentinel", {}};
  int sentinel = 0;
  for (const sim::NodeInfo& info : *world_.nodes) {
    std::vector<uint32_t> ips;
    if (info.present) ips.push_back(IpOf(info));
    names.push_back({absl::StrCat("node-", info.index.value), ips});
    if (info.is_sentinel) names.push_back({absl::StrCat("sentinel-", sentinel++), ips});
    if (info.is_sentinel && IsRunning(info)) sentinels.ips.push_back(IpOf(info));
    if (std::string own = world_.hostname_of(info.index.value); !own.empty())
      names.push_back({std::move(own), ips});
  }
  const std::vector<uint32_t> running = changes_.empty() ? RunningIps() : changes_.front().ips;
  names.push_back({kClusterName, running});
  if (sentinel > 0) names.push_back(std::move(sentinels));
  for (const std::string& name : world_.scenario->app->names) names.push_back({name, running});
  return names;
}

uint32_t ClusterNames::IpOf(const sim::NodeInfo& info) const {
  const bool is_stale =
      !info.previous_ip.empty() && now() < info.moved_at + world_.scenario->dns_delay;
  return IpOfText(is_stale ? info.previous_ip : info.ip);
}

std::vector<uint32_t> ClusterNames::RunningIps() const {
  if (world_.named_primary && world_.scenario->group->sentinels == 0)
    return {IpOf((*world_.nodes)[world_.named_primary()])};
  std::vector<uint32_t> ips;
  for (const sim::NodeInfo& info : *world_.nodes) {
    if (!IsRunning(info) || info.is_sentinel) continue;
    if (const uint32_t ip = IpOf(info); std::ranges::count(ips, ip) == 0) ips.push_back(ip);
  }
  return ips;
}

void ClusterNames::Watch() {
  std::vector<uint32_t> ips = RunningIps();
  if (changes_.empty() || changes_.back().ips != ips)
    changes_.push_back({now() + Delay(), std::move(ips)});
  while (changes_.size() > 1 && changes_[1].visible_at <= now()) changes_.pop_front();
  world_.streams->scheduler().At(now() + Millis(100), [this] { Watch(); });
}

}  // namespace gossamer::guest
