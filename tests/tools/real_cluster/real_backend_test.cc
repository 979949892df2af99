#include "tools/real_cluster/real_backend.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace gossamer::real {
namespace {

using ::testing::ElementsAre;

std::optional<sim::ClientMap> MapFrom(const std::string& bytes) {
  resp::ReplyParser parser;
  parser.Feed(bytes);
  resp::Reply reply;
  EXPECT_EQ(parser.Next(&reply), resp::ReplyParser::Result::kReply);
  return MapOfSlots(reply);
}

std::string NodeAtPort(int port) {
  return "*2\r\n$9\r\n127.0.0.1\r\n:" + std::to_string(port) + "\r\n";
}

TEST(RealBackendTest, ReadsOwnersAndReplicasFromClusterSlots) {
  const std::string shard = NodeAtPort(7000) + NodeAtPort(7003);
  const sim::ClientMap map = MapFrom("*3\r\n*4\r\n:0\r\n:9\r\n" + shard + "*3\r\n:10\r\n:19\r\n" +
                                     NodeAtPort(7001) + "*4\r\n:30\r\n:16383\r\n" + shard)
                                 .value_or(sim::ClientMap());
  ASSERT_EQ(map.owner.size(), 16384U);
  EXPECT_EQ(map.owner[9], 7000);
  EXPECT_EQ(map.owner[10], 7001);
  EXPECT_EQ(map.owner[20], sim::kNoServer);
  EXPECT_EQ(map.owner[16383], 7000);
  EXPECT_THAT(map.nodes, ElementsAre(7000, 7003, 7001));
  EXPECT_THAT(map.replicas.at(7000), ElementsAre(7003));
}

TEST(RealBackendTest, RejectsAMalformedSlotMap) {
  EXPECT_FALSE(MapFrom("-LOADING\r\n").has_value());
  EXPECT_FALSE(MapFrom("*1\r\n*2\r\n:0\r\n:9\r\n").has_value());
  EXPECT_FALSE(MapFrom("*1\r\n*3\r\n:0\r\n:16384\r\n" + NodeAtPort(7000)).has_value());
  EXPECT_FALSE(MapFrom("*1\r\n*3\r\n:9\r\n:0\r\n" + NodeAtPort(7000)).has_value());
}

TEST(RealBackendTest, AnAddressIsItsPort) {
  EXPECT_EQ(PortOf("127.0.0.1:7000"), 7000U);
  EXPECT_EQ(PortOf(":7000"), 7000U);
  EXPECT_EQ(PortOf("127.0.0.1:0"), sim::kNoServer);
  EXPECT_EQ(PortOf("127.0.0.1:70000"), sim::kNoServer);
}

}  // namespace
}  // namespace gossamer::real
