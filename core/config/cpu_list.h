// The value of the directive server-cpulist. Thread safety: a pure function.
#ifndef GOSSAMER_CORE_CONFIG_CPU_LIST_H_
#define GOSSAMER_CORE_CONFIG_CPU_LIST_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/integer_text.h"

namespace gossamer::server {

// Returns the CPUs of a list such as `0-7:2,9`, in which 2 is the stride of the range, or nothing
// if the text is no such list.
inline std::optional<std::vector<int>> ReadCpuList(std::string_view text) {
  constexpr int64_t kMaxCpu = 1023;
  std::vector<int> cpus;
  // Removes the number at the front. Returns -1 if there is none.
  const auto take_number = [&text] {
    const size_t end = std::min(text.find_first_of("-:,"), text.size());
    const int64_t number = ParseInteger(text.substr(0, end)).value_or(-1);
    text.remove_prefix(end);
    return number > kMaxCpu ? -1 : static_cast<int>(number);
  };
  const auto take = [&text](char separator) {
    const bool there = text.starts_with(separator);
    text.remove_prefix(there ? 1 : 0);
    return there;
  };
  while (!text.empty()) {
    const int first = take_number();
    const int last = take('-') ? take_number() : first;
    const int stride = take(':') ? take_number() : 1;
    if (first < 0 || last < first || stride < 1 || !(take(',') || text.empty()))
      return std::nullopt;
    for (int cpu = first; cpu <= last; cpu += stride) cpus.push_back(cpu);
  }
  return cpus;
}

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_CPU_LIST_H_
