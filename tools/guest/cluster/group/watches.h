// These are the watches of a group's processes. They keep Members up to date, and leave the mirrors
// to their Listener, since a change of one process changes the views of others. Thread safety:
// none.
#ifndef GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_WATCHES_H_
#define GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_WATCHES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tools/guest/cluster/group/members.h"
#include "tools/guest/cluster/group/sentinel_files.h"
#include "tools/guest/cluster/topology.h"

namespace gossamer::guest {

class MemberWatch : public NodeWatch {
 public:
  class Listener {
   public:
    virtual void OnMemberChange() = 0;
    virtual void OnSentinelEvent(uint32_t node, const SentinelEvent& event) = 0;

   protected:
    ~Listener() = default;
  };

  // The pointers outlive it.
  MemberWatch(const Topology::Launch& launch, const sim::GuestWorld& world, Members* members,
              Listener* listener)
      : NodeWatch(launch.node, world, *launch.binary, launch.machine),
        members_(*members),
        listener_(*listener) {}

  void Boot() override;

 protected:
  Members& members_;
  Listener& listener_;
};

class ServerWatch final : public MemberWatch {
 public:
  using MemberWatch::MemberWatch;

  void OnLog(std::string_view line) override;
  void OnFileWrite(const std::string& path, std::string_view bytes) override;
  std::optional<Failure> Update() override;
};

// It has no need for probes: a Sentinel logs or saves whatever it decides.
class SentinelWatch final : public MemberWatch {
 public:
  using MemberWatch::MemberWatch;

  void OnLog(std::string_view line) override;
  void OnFileWrite(const std::string& path, std::string_view bytes) override;
  std::optional<Failure> Update() override;
  bool CanProbe() const override { return false; }

 private:
  bool has_changed_ = true;
  std::string file_;  // as it was last read
};

}  // namespace gossamer::guest

#endif  // GOSSAMER_TOOLS_GUEST_CLUSTER_GROUP_WATCHES_H_
