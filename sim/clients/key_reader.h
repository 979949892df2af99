// A KeyReader reads keys of the plain clients over RESP, from a machine that no fault affects. It
// follows redirections, and does not retry after an error. Thread safety: none.
#ifndef GOSSAMER_SIM_CLIENTS_KEY_READER_H_
#define GOSSAMER_SIM_CLIENTS_KEY_READER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "sim/node/byte_streams.h"
#include "sim/node/resp_client.h"

namespace gossamer::sim {

class KeyReader {
 public:
  struct Options {
    bool lists = false;  // see RequestPool::UseLists
    int64_t value_bytes = 0;
    bool from_replicas = false;
  };
  // `node` has served the key. A key that does not exist has no versions.
  using OnRead = std::function<void(uint32_t key, uint32_t node, std::vector<uint32_t> versions)>;

  // `streams` outlive it. It may be destroyed while it waits.
  KeyReader(const Options& options, ByteStreams* streams, OnRead on_read)
      : options_(options), streams_(*streams), on_read_(std::move(on_read)) {}

  // `node` may be kNoServer.
  void Read(uint32_t key, uint32_t node) { Send({key, node}); }
  bool idle() const { return replies_ == requests_; }
  uint64_t replies() const { return replies_; }

 private:
  struct Request {
    uint32_t key = 0;
    uint32_t node = 0;
    bool asking = false;
    int redirections = 0;
    std::vector<uint32_t> versions = {};  // so far
  };

  // Returns how many elements of a list one reply can hold.
  size_t PageSize() const;
  void Send(Request request);
  void OnReply(Request request, const resp::Reply* reply);

  const Options options_;
  ByteStreams& streams_;
  const OnRead on_read_;
  std::map<uint32_t, RespClient> connections_;  // by node
  uint64_t requests_ = 0;
  uint64_t replies_ = 0;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_CLIENTS_KEY_READER_H_
