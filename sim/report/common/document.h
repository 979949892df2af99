// A Document renders headings, paragraphs, lists and tables as terminal text, Markdown or an HTML
// fragment. All arguments are plain text, and are escaped for the format. Thread safety: values.
#ifndef GOSSAMER_SIM_REPORT_COMMON_DOCUMENT_H_
#define GOSSAMER_SIM_REPORT_COMMON_DOCUMENT_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/text/paint.h"

namespace gossamer::sim {

// Text in which the first occurrence of `stressed` is bold, or colored in a terminal.
struct Phrase {
  Phrase(const char* plain) : text(plain) {}  // NOLINT(google-explicit-constructor)
  // NOLINTNEXTLINE(google-explicit-constructor)
  Phrase(std::string plain, std::string part = {}, Tone color = Tone::kTitle)
      : text(std::move(plain)), stressed(std::move(part)), tone(color) {}

  std::string text;
  std::string stressed;
  Tone tone = Tone::kTitle;
};

class Document {
 public:
  enum class Format : uint8_t { kText, kMarkdown, kHtml };
  using Row = std::vector<Phrase>;
  using Rows = std::vector<Row>;
  static constexpr size_t kAllText = SIZE_MAX;

  explicit Document(Format format) : format_(format) {}
  explicit Document(const Paint& paint) : paint_(paint) {}

  // In a terminal, everything below a heading is indented.
  void Heading(const std::string& text, size_t level = 3);
  // These add nothing if their argument is empty.
  void Paragraph(const Phrase& phrase);
  void List(std::span<const std::string> items);
  void Commands(std::span<const std::string> lines);
  // The first row is the header; rows may be shorter. Columns after `text_columns` are aligned
  // right.
  void Table(const Rows& rows, size_t text_columns = 1);

  const std::string& str() const { return out_; }

 private:
  std::string Escaped(const std::string& text) const;
  std::string Inline(const Phrase& phrase) const;
  void Block(const std::string& tag, const std::string& content);

  Format format_ = Format::kText;
  Paint paint_;
  size_t indent_ = 0;
  std::string out_;
};

}  // namespace gossamer::sim

#endif  // GOSSAMER_SIM_REPORT_COMMON_DOCUMENT_H_
