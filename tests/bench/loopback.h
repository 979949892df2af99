// The socket address of a port on 127.0.0.1. Thread safety: a pure function.
#ifndef GOSSAMER_TESTS_BENCH_LOOPBACK_H_
#define GOSSAMER_TESTS_BENCH_LOOPBACK_H_

#include <arpa/inet.h>
#include <netinet/in.h>

#include <cstdint>

namespace gossamer::bench {

inline sockaddr_in Loopback(uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

}  // namespace gossamer::bench

#endif  // GOSSAMER_TESTS_BENCH_LOOPBACK_H_
