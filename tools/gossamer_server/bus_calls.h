// OnBus() runs a function on the bus's thread and waits for what it returns.
//
// The bus does short work only and waits for nobody, so the wait is short, too. The io_context must
// be run until every thread that calls this has ended.
#ifndef GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_CALLS_H_
#define GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_CALLS_H_

#include <optional>
#include <semaphore>

#include "asio/io_context.hpp"
#include "asio/post.hpp"

namespace gossamer::server {

template <class Function>
auto OnBus(asio::io_context* io, Function function) -> decltype(function()) {
  if (io->get_executor().running_in_this_thread()) return function();
  std::optional<decltype(function())> result;
  std::binary_semaphore done(0);
  asio::post(*io, [&] {
    result.emplace(function());
    done.release();
  });
  done.acquire();
  return *std::move(result);
}

}  // namespace gossamer::server

#endif  // GOSSAMER_TOOLS_GOSSAMER_SERVER_BUS_CALLS_H_
