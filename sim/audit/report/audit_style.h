// The style sheet of the audit page, which the build embeds from audit.css.
//
// Thread safety: a constant.
#ifndef GOSSAMER_SIM_AUDIT_REPORT_AUDIT_STYLE_H_
#define GOSSAMER_SIM_AUDIT_REPORT_AUDIT_STYLE_H_

#include <string_view>

namespace gossamer::sim {

extern const std::string_view kAuditStyle;
extern const std::string_view kAuditStyleSha256;

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_AUDIT_REPORT_AUDIT_STYLE_H_
