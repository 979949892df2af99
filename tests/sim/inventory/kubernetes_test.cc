#include <string>

#include "gtest/gtest.h"
#include "sim/inventory/describe/kubernetes_hosts.h"
#include "sim/scenario/layout/layout.h"

namespace gossamer::sim {
namespace {

// Matches 10.0.0.1 (myself) and 10.0.0.2. Returns their pods and then the other pods, or the error.
std::string MatchedPods(const std::string& table, const std::string& link = "connected") {
  KubernetesList list;
  std::string out = ReadKubernetesList(table, &list);
  if (!out.empty()) return out;
  const auto layout =
      ParseLayout(std::string(40, 'a') + " 10.0.0.1:1 myself,master - 0 0 1 connected\n" +
                      std::string(40, 'b') + " 10.0.0.2:1 master - 0 0 2 " + link,
                  "f");
  const Parsed<KubernetesHosts> found = FindKubernetesHosts(list, *layout);
  if (!found.ok()) return found.error().message;
  for (const auto& pod : found.value().pod_of) {
    out += pod ? pod->name + "@" + pod->node + (pod->host_network ? "(host) " : " ") : "- ";
  }
  for (const KubernetesPod& pod : found.value().other_pods) {
    out += "+" + pod.name + ":" + pod.status;
  }
  return out;
}

KubernetesPod JsonPodWith(const std::string& spec, const std::string& status = "") {
  KubernetesList list;
  EXPECT_EQ(ReadKubernetesList(R"({"kind":"Pod","spec":{"nodeName":"w",)" + spec +
                                   R"(},"status":{)" + status + "}}",
                               &list),
            "");
  return list.pods.at(0);
}

TEST(KubernetesTest, TablesWithoutHeading) {
  EXPECT_EQ(MatchedPods("ns \x1b[1m\x1b[Kc\x1b[m-0 1/1 Running 3 (2m ago) 9d 10.0.0.1 w1 <none>\n"
                        "ns c-1 0/1 CrashLoopBackOff 0 9d 10.0.0.2 w2\n"
                        "ns job-1 0/1 Init:Error 0 9d 10.0.0.1 w3\n"
                        "ns c-2 0/1 Pending 0 9d <none> <none>\n"
                        "ns c-3 0/1 Error 0 9d 10.0.0.7 w3\n"
                        "other c-4 1/1 Running 0 9d 10.0.0.8 w3\n"),
            "c-0@w1 c-1@w2 +c-3:Error+c-2:Pending");
  EXPECT_EQ(MatchedPods("c-0 1/1 Running 0 9d"),
            "its pods have no columns IP and NODE; add -o wide or -o json to kubectl get");
}

TEST(KubernetesTest, HostNetwork) {
  EXPECT_EQ(MatchedPods("kube-proxy-k7x2p 1/1 Running 0 9d 10.0.0.1 w1\n"
                        "c-0 0/1 CrashLoopBackOff 0 9d 10.0.0.1 w1\n"
                        "c-1 1/1 Running 0 9d 10.0.0.2 w2\n"
                        "w1 Ready <none> 9d v1.30.1 10.0.0.1 <none> Linux\n"),
            "c-0@w1(host) c-1@w2 ");
}

TEST(KubernetesTest, AllPodsReplaced) {
  const std::string table =
      "valkey-0 1/1 Running 0 1m 10.0.1.1 w1\n"
      "web-5d9c-k7x2p 1/1 Running 0 1m 10.0.0.2 w1\n"
      "valkey-exporter-0 1/1 Running 0 1m 10.0.1.3 w1\n";
  EXPECT_EQ(MatchedPods(table, "disconnected"), "- - +valkey-0:Running");
  EXPECT_EQ(MatchedPods(table), "no running pod has the address of 10.0.0.1:1");
}

TEST(KubernetesTest, StatusInJson) {
  const KubernetesPod pod = JsonPodWith(R"("hostNetwork":true)", R"("phase":"Running",
      "containerStatuses":[{"ready":false,"state":{"waiting":{"reason":"CrashLoopBackOff"}}}])");
  EXPECT_EQ(pod.status, "CrashLoopBackOff");
  EXPECT_EQ(pod.ready, false);
  EXPECT_TRUE(pod.host_network);
}

TEST(KubernetesTest, DataVolume) {
  const auto volume = [](const std::string& kind, const std::string& path,
                         const std::string& args) {
    return JsonPodWith(R"("volumes":[{"name":"v",")" + kind + R"(":{}}],"containers":[
        {"image":"redis_exporter"},{"image":"valkey:9","args":[")" +
                       args + R"("],"volumeMounts":[{"name":"v","mountPath":")" + path + R"("}]}])")
        .volume;
  };
  EXPECT_EQ(volume("persistentVolumeClaim", "/data", ""), PodVolume::kPersistent);
  EXPECT_EQ(volume("emptyDir", "/bitnami/valkey/data", ""), PodVolume::kEphemeral);
  EXPECT_EQ(volume("ephemeral", "/data", ""), PodVolume::kEphemeral);
  EXPECT_EQ(volume("hostPath", "/srv", "--dir /srv/db"), PodVolume::kPersistent);
  EXPECT_EQ(volume("hostPath", "/data", "--dir /data2"), PodVolume::kEphemeral);
  EXPECT_EQ(volume("hostPath", "/srv", ""), PodVolume::kUnknown);
  const std::string bare = R"("containers":[{"image":"valkey"}])";
  EXPECT_EQ(JsonPodWith(bare).volume, PodVolume::kUnknown);
  EXPECT_EQ(JsonPodWith(bare + R"(,"dnsPolicy":"Default")").volume, PodVolume::kEphemeral);
}

}  // namespace
}  // namespace gossamer::sim
