#include "sim/check/health/common/enumeration.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/strings.h"
#include "sim/text/text_format.h"

namespace gossamer::sim::audit {

std::string Enumeration(std::span<const std::string> items, size_t most,
                        std::string_view conjunction) {
  std::vector<std::string> shown(
      items.begin(), items.begin() + static_cast<std::ptrdiff_t>(std::min(items.size(), most)));
  if (items.size() > most) shown.push_back(CountText(items.size() - most) + " more");
  if (shown.size() < 2) return absl::StrJoin(shown, "");
  const std::string last = shown.back();
  shown.pop_back();
  return absl::StrCat(absl::StrJoin(shown, ", "), " ", ToAbsl(conjunction), " ", last);
}

}  // namespace gossamer::sim::audit
