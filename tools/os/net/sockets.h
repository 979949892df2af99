// These functions open TCP connections without blocking.
//
// Thread safety: any thread may call them. Errors: values of errno.
#ifndef GOSSAMER_TOOLS_OS_NET_SOCKETS_H_
#define GOSSAMER_TOOLS_OS_NET_SOCKETS_H_

#include <sys/socket.h>

#include <expected>
#include <string>

namespace gossamer::net {

// Returns a non-blocking socket, which the caller must close. It becomes writable when connecting
// has succeeded or failed.
std::expected<int, int> BeginConnect(const sockaddr* address, socklen_t size);
// Returns why the socket has failed to connect, or 0 if no failure is known yet.
int ConnectError(int socket);

// Describes a value of errno in lower case.
std::string SystemErrorText(int number);

}  // namespace gossamer::net

#endif  // GOSSAMER_TOOLS_OS_NET_SOCKETS_H_
