#include "tools/guest/server/source_lines.h"

#include <elf.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "core/base/strings.h"
#include "tools/guest/server/process.h"

namespace gossamer::real {
namespace {

struct MappedFile {
  uint64_t begin = UINT64_MAX;
  uint64_t end = 0;
};

// The C library and its like are left out: their debug information is large and of little use.
std::map<std::string, MappedFile> FilesIn(const std::string& maps) {
  std::map<std::string, MappedFile> files;
  for (const std::string_view view : SplitWords(maps, "\n")) {
    const std::string line(view);
    const size_t path = line.find('/');
    if (path == std::string::npos || line.find(".so.") != std::string::npos) continue;
    MappedFile& file = files[line.substr(path)];
    char* dash = nullptr;
    file.begin = std::min<uint64_t>(file.begin, std::strtoull(line.c_str(), &dash, 16));
    file.end = std::strtoull(dash + 1, nullptr, 16);
  }
  return files;
}

bool IsPositionIndependent(const std::string& path) {
  Elf64_Ehdr header = {};
  std::ifstream(path, std::ios::binary).read(reinterpret_cast<char*>(&header), sizeof header);
  return header.e_type == ET_DYN;
}

}  // namespace

std::optional<uint64_t> LoadAddressOf(const std::string& path, const std::string& maps) {
  for (const auto& [mapped, file] : FilesIn(maps)) {
    if (std::error_code error; std::filesystem::equivalent(path, mapped, error))
      return IsPositionIndependent(path) ? file.begin : 0;
  }
  return std::nullopt;
}

std::vector<std::string> WithSourceLines(std::span<const Frame> frames, const std::string& maps) {
  std::vector<std::string> texts;
  for (const Frame& frame : frames) texts.push_back(frame.text);
  for (const auto& [path, file] : FilesIn(maps)) {
    std::vector<std::string> arguments = {"addr2line", "-Cfs", "-e", path};
    std::vector<size_t> indexes;
    const uint64_t base = IsPositionIndependent(path) ? file.begin : 0;
    for (size_t i = 0; i < frames.size(); ++i) {
      if (frames[i].address <= file.begin || frames[i].address >= file.end) continue;
      // A return address may already belong to the next line.
      arguments.push_back(absl::StrCat(absl::Hex(frames[i].address - base - 1)));
      indexes.push_back(i);
    }
    if (indexes.empty()) continue;
    const std::string output = OutputOf("/usr/bin/env", arguments).value_or("");
    std::vector<std::string_view> lines = SplitWords(output, "\n");
    std::erase_if(lines, [](std::string_view line) { return line.starts_with("addr2line:"); });
    for (size_t i = 0; i < indexes.size() && lines.size() == indexes.size() * 2; ++i) {
      const std::string_view place = lines[i * 2 + 1];
      std::string& text = texts[indexes[i]];
      if (place.find('?') == std::string_view::npos) {
        text.assign(lines[i * 2]).append(" at ").append(place.substr(0, place.find(" (")));
      } else if (!text.ends_with(')') && lines[i * 2] != "??") {
        text.append(" near ").append(lines[i * 2]);
      }
    }
  }
  return texts;
}

}  // namespace gossamer::real
