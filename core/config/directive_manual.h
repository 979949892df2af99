// The manual's table of directives. Thread safety: a pure function.
#ifndef GOSSAMER_CORE_CONFIG_DIRECTIVE_MANUAL_H_
#define GOSSAMER_CORE_CONFIG_DIRECTIVE_MANUAL_H_

#include <string>

namespace gossamer::server {

// Returns a Markdown table of all directives with their values, defaults and support.
std::string DirectiveTable();

}  // namespace gossamer::server

#endif  // GOSSAMER_CORE_CONFIG_DIRECTIVE_MANUAL_H_
