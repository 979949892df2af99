#include "core/sync/state/mode.h"

#include <span>

#include "absl/strings/ascii.h"
#include "core/base/enum_names.h"
#include "core/base/strings.h"
#include "core/sync/state/fields.h"
#include "core/sync/state/record.h"

namespace gossamer::sync_replication {

Mode NextMode(Mode mode, ModeEvent event) {
  using enum Mode;
  const auto in = [mode](auto... modes) { return ((mode == modes) || ...); };
  switch (event) {
    case ModeEvent::kEnable:
      return in(kOff, kDisabled, kNew)   ? kRequested
             : in(kUnknown, kUnassigned) ? kRecreating
                                         : mode;
    case ModeEvent::kDisable:
      return in(kOn, kDisabled) ? mode : kOff;
    case ModeEvent::kOverride:
      return in(kRequested) ? kDisabled : in(kRecreating) ? kUnknown : mode;
    case ModeEvent::kExpectRecord:
      return in(kOff) ? kUnknown : mode;
    case ModeEvent::kDemoted:
      return in(kRequested) ? kOff : IsSaved(mode) ? mode : kUnknown;
    case ModeEvent::kFoundAsynchronous:
      return in(kRecreating) ? kRequested : IsSaved(mode) ? mode : kOff;
    case ModeEvent::kFoundEmpty:
      return in(kOff, kUnknown, kUnassigned) ? kNew : mode;
    case ModeEvent::kFoundUnused:
      return in(kUnknown) ? kUnassigned : mode;
    case ModeEvent::kUsed:
      return in(kNew) ? kCreating : in(kUnassigned) ? kUnknown : mode;
    case ModeEvent::kRecordInForce:
      return kOn;
    case ModeEvent::kRecordEnded:
      return in(kRequested, kRecreating) ? kRequested : kDisabled;
  }
  return mode;
}

std::string SavedModeText(const SavedMode& saved) {
  return WithChecksum("of=" + saved.shard + " generation=" + std::to_string(saved.generation) +
                      " mode=" + std::string(NameOf(saved.mode)) + "\n");
}

absl::StatusOr<SavedMode> ParseSavedMode(std::string_view file) {
  constexpr size_t kSavedModes = static_cast<size_t>(Mode::kDisabled) + 1;
  SavedMode saved;
  absl::Status read = ParseStateFile(file, [&saved](std::string_view text) {
    Fields fields(ToStd(absl::StripAsciiWhitespace(ToAbsl(text))));
    saved.shard = fields.Name("of");
    saved.generation = fields.Number("generation", kMaxTerm / kTermsPerGeneration + 1);
    saved.mode =
        static_cast<Mode>(fields.Choice("mode", std::span(kNamesOf<Mode>).first(kSavedModes)));
    return fields.status();
  });
  if (!read.ok()) return read;
  return saved;
}

}  // namespace gossamer::sync_replication
