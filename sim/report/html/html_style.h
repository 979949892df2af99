// The style sheet of the HTML pages: sim/report/page/*.css, joined. The definitions are generated
// at build time.
#ifndef GOSSAMER_SIM_REPORT_HTML_HTML_STYLE_H_
#define GOSSAMER_SIM_REPORT_HTML_HTML_STYLE_H_

#include <string_view>

namespace gossamer::sim {

// It holds no '<' or '&', so that it needs no escaping in a style element.
extern const std::string_view kHtmlStyle;
// Its hash, as a Content-Security-Policy names it.
extern const std::string_view kHtmlStyleSha256;

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_HTML_HTML_STYLE_H_
