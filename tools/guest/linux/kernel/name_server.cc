#include "tools/guest/linux/kernel/name_server.h"

#include <algorithm>
#include <cstddef>

#include "core/base/strings.h"

namespace gossamer::guest {
namespace {

// SOURCE: https://www.rfc-editor.org/rfc/rfc1035#section-4.1
constexpr size_t kHeaderBytes = 12;
constexpr size_t kLongestLabelBytes = 63;
constexpr size_t kLongestNameBytes = 255;
constexpr size_t kLongestMessageBytes = 512;
constexpr size_t kRecordBytes = 16;
constexpr std::string_view kOneQuestion("\0\1", 2);
constexpr std::string_view kTypeAClassIn("\0\1\0\1", 4);
constexpr uint32_t kAuthoritativeAnswer = 0x8580;  // QR, AA, RD and RA
constexpr uint32_t kNameError = 3;
constexpr uint32_t kPointerToQuestion = 0xc000 | kHeaderBytes;

void Append16(size_t value, std::string* to) {
  to->append({static_cast<char>(value >> 8), static_cast<char>(value)});
}

// Removes a name from the front of *bytes.
std::optional<std::string> TakeName(std::string_view* bytes) {
  std::string name;
  while (!bytes->empty() && name.size() < kLongestNameBytes) {
    const size_t length = static_cast<uint8_t>(bytes->front());
    bytes->remove_prefix(1);
    if (length == 0) return Lower(name);
    if (length > kLongestLabelBytes || length > bytes->size()) break;
    name.append(name.empty() ? "" : ".").append(bytes->substr(0, length));
    bytes->remove_prefix(length);
  }
  return std::nullopt;
}

}  // namespace

std::optional<NameAnswer> AnswerNameQuery(std::string_view query, std::span<const HostName> names) {
  if (query.size() < kHeaderBytes || query.substr(4, 2) != kOneQuestion) return std::nullopt;
  std::string_view rest = query.substr(kHeaderBytes);
  const std::optional<std::string> name = TakeName(&rest);
  if (!name || rest.size() < kTypeAClassIn.size()) return std::nullopt;
  const size_t question_end = query.size() - rest.size() + kTypeAClassIn.size();

  const auto found =
      std::ranges::find_if(names, [&](const HostName& one) { return Lower(one.name) == *name; });
  const bool exists = found != names.end() && !found->ips.empty();
  const size_t room = (kLongestMessageBytes - question_end) / kRecordBytes;
  const size_t count =
      exists && rest.starts_with(kTypeAClassIn) ? std::min(found->ips.size(), room) : 0;

  NameAnswer answer = {std::string(query.substr(0, 2)), ""};
  if (found == names.end() && !name->ends_with(".arpa")) answer.unknown_name = *name;
  std::string& message = answer.message;
  Append16(kAuthoritativeAnswer | (exists ? 0 : kNameError), &message);
  message += kOneQuestion;
  Append16(count, &message);
  message.resize(kHeaderBytes);
  message += query.substr(kHeaderBytes, question_end - kHeaderBytes);
  for (size_t i = 0; i < count; ++i) {
    Append16(kPointerToQuestion, &message);
    message.append(kTypeAClassIn).append(sizeof(uint32_t), '\0');
    Append16(sizeof(uint32_t), &message);
    Append16(found->ips[i] >> 16, &message);
    Append16(found->ips[i], &message);
  }
  return answer;
}

}  // namespace gossamer::guest
