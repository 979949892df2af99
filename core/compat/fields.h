// The FieldWriter constructor of 0.1.0.
#ifndef GOSSAMER_CORE_COMPAT_FIELDS_H_
#define GOSSAMER_CORE_COMPAT_FIELDS_H_

#include <string>

#include "core/base/fields.h"

namespace gossamer {

// Format 0 is what a FieldReader assumes unless SetFormat is called.
inline FieldWriter::FieldWriter(std::string* out) : FieldWriter(out, 0) {}

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMPAT_FIELDS_H_
