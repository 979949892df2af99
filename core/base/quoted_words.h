// Quoted words: how nodes.conf, the configuration file and inline requests split a line into words,
// and how a word is written for them.
//
// Blanks separate words, which may be quoted as in a shell. Inside "..." the escapes \n \r \t \b \a
// \xHH count, and any other \c is c; inside '...' only \' does. What stands beside a quoted part
// without a blank belongs to the same word; releases before 9.1 refuse that. A byte 0 counts as a
// blank; the releases take it for the end of the line. SOURCE: Valkey 9.1, sds.c sdssplitargs().
#ifndef GOSSAMER_CORE_BASE_QUOTED_WORDS_H_
#define GOSSAMER_CORE_BASE_QUOTED_WORDS_H_

#include <string>
#include <string_view>
#include <vector>

namespace gossamer {

// Appends the words of `line` to *words. False when a quote is left open.
bool SplitQuotedWords(std::string_view line, std::vector<std::string>* words);

// Returns `text` as one word in double quotes, which SplitQuotedWords reads back.
std::string QuoteWord(std::string_view text);

// Makes one word of a POSIX shell's command line, quoted only where it must be.
std::string ShellWord(std::string_view text);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_QUOTED_WORDS_H_
