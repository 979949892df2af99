// execve. The new program is launched as the first one was, and the process keeps
// its ID, its descriptors and the rest of what the kernel has of it.
#include <elf.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/words.h"
#include "tools/guest/linux/calls/call.h"
#include "tools/guest/linux/calls/paths.h"

namespace gossamer::guest {
namespace {

// Libraries run these to describe the host, and do without them in a minimal container.
constexpr std::string_view kOptionalPrograms[] = {
    "arp", "cc",       "file", "gcc",         "git",     "ifconfig", "ip",
    "ld",  "ldconfig", "ldd",  "lsb_release", "netstat", "objdump"};

std::vector<std::string> LoadTexts(Call& call, uint64_t address) {
  constexpr size_t kLongestBytes = 128 << 10;  // MAX_ARG_STRLEN
  std::vector<std::string> texts;
  for (uint64_t text = 0; address != 0 && (text = call.Load<uint64_t>(address)) != 0;
       address += sizeof text) {
    call.Record(texts.emplace_back(call.LoadText(text, kLongestBytes)));
  }
  return texts;
}

// Returns the interpreter of a `#!` line, and its argument if it has one.
std::vector<std::string> InterpreterIn(const std::string& head) {
  std::string line = head.substr(2, head.find('\n') - 2);
  absl::StripAsciiWhitespace(&line);
  const size_t blank = line.find_first_of(" \t");
  if (blank == std::string::npos) return {line};
  return {line.substr(0, blank), line.substr(line.find_first_not_of(" \t", blank))};
}

// Follows `#!` lines to an ELF file, and changes the arguments as they say. Returns 0 or an error.
// The path is left empty for a file that the host does not have.
// SOURCE: https://man7.org/linux/man-pages/man2/execve.2.html
int FindElfFile(Call& call, std::string name, std::vector<std::string>* arguments,
                std::string* host_path) {
  constexpr int kMostScripts = 5;
  constexpr size_t kHeadBytes = 256;
  for (int scripts = 0; scripts <= kMostScripts; ++scripts) {
    const std::string path = ResolvePath(call, AT_FDCWD, name);
    const InodePtr inode = Find(call, path);
    if (inode == nullptr) return -ENOENT;
    if (TypeOf(*inode) != S_IFREG || !Permits(*inode, X_OK)) return -EACCES;
    if (const int error = UseContents(call, inode.get(), /*changes=*/false)) return error;
    std::string head;
    inode->Read(0, kHeadBytes, &head);
    if (head.starts_with(ELFMAG)) {
      if (inode->origin) *host_path = inode->origin->path;
      if (call.kernel.libraries.contains(path)) *host_path = path;
      return 0;
    }
    if (!head.starts_with("#!")) return -ENOEXEC;
    const std::vector<std::string> interpreter = InterpreterIn(head);
    arguments->front() = std::exchange(name, interpreter.front());
    arguments->insert(arguments->begin(), interpreter.begin(), interpreter.end());
  }
  return -ELOOP;
}

// The launch sets LD_PRELOAD for the shim, before which no other library may run.
std::vector<std::string> LoadVariables(Call& call) {
  std::vector<std::string> variables = LoadTexts(call, call.Word(2));
  std::erase_if(variables, [&call](std::string_view variable) {
    const std::string name(NameOfVariable(variable));
    if (name != "LD_PRELOAD" && name != "LD_AUDIT") return false;
    if (variable.find(".so") != std::string_view::npos) call.Ignored("with " + name, 0);
    return true;
  });
  return variables;
}

Result CannotExecute(Call& call, const std::string& why) {
  return call.Fail({Failure::Kind::kUnsupported, "it executes " + why});
}

}  // namespace

Result ExecuteProgram(Call& call) {
  Kernel& kernel = call.kernel;
  const std::string name = call.LoadText(call.Word(0));
  const std::string last_part = std::filesystem::path(name).filename();
  if (call.process.parent != 0 && std::ranges::count(kOptionalPrograms, last_part) > 0) {
    kernel.ReportIgnored("subprocess " + last_part);
    kernel.refusals.Add(
        "subprocess " + last_part,
        {"'" + last_part + "'", '"' + last_part + '"', last_part + ": ", last_part + " ENOENT"},
        kernel.now(), /*is_routine=*/true);
    return -ENOENT;
  }
  Executable program = {.path = "",
                        .arguments = LoadTexts(call, call.Word(1)),
                        .environment = LoadVariables(call),
                        .is_application = kernel.is_application,
                        .blocked_signals = call.thread.channel->blocked_signals,
                        .ignored_signals = call.process.dispositions.ignored};
  if (call.faulted()) return -EFAULT;
  if (program.arguments.empty()) program.arguments = {""};
  if (const int error = FindElfFile(call, name, &program.arguments, &program.path)) return error;
  if (program.path.empty())
    return CannotExecute(call, Quoted(name) + ", which it has written itself; build it beforehand");
  const absl::StatusOr<bool> is_static = IsStaticallyLinked(program.path);
  if (!is_static.ok()) return CannotExecute(call, std::string(is_static.status().message()));
  program.is_static = *is_static;
  // Only the dynamic loader sees this directory.
  const std::string directory = kernel.disk.PathOf(call.process.directory.get());
  if (kernel.disk.shows_host() && FindHostFile(directory)) program.directory = directory;
  auto host = HostProcess::Launch(program, {}, kernel.entropy.Next64());
  if (!host.ok())
    return CannotExecute(call, absl::StrCat(Quoted(name), ", but ", host.status().message()));
  kernel.ReplaceProgram(&call.process, *std::move(host), program.path);
  return std::nullopt;
}

}  // namespace gossamer::guest
