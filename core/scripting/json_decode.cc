// cjson.decode. It takes some texts more than JSON has, as Valkey does. SOURCE:
// tests/core/commands/valkey_9_1_scripts.txt.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "core/base/strings.h"
#include "core/scripting/libraries.h"
#include "core/scripting/lua_state.h"
#include "core/scripting/script_buffer.h"

namespace gossamer {
namespace {

// A Token is a mark, or a value with its text or number.
struct Token {
  enum class Type : uint8_t {
    kObjectBegin,
    kObjectEnd,
    kArrayBegin,
    kArrayEnd,
    kString,
    kNumber,
    kBoolean,
    kNull,
    kColon,
    kComma,
    kEnd,
    kError,
  };
  Type type = Type::kEnd;
  size_t at = 0;
  // Of a string, valid until the next token is read; or a literal that says what is wrong.
  std::string_view text;
  lua_Number number = 0;
};

constexpr const char* kTokenNames[] = {"T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END",
                                       "T_STRING",    "T_NUMBER",  "T_BOOLEAN",   "T_NULL",
                                       "T_COLON",     "T_COMMA",   "T_END",       ""};

using enum Token::Type;

bool IsDigit(char c) { return c >= '0' && c <= '9'; }

// Finds the tokens of a text one by one. A zero byte ends it.
class JsonScanner {
 public:
  // REQUIRES: a zero byte follows the text.
  JsonScanner(lua_State* lua, std::string_view text, bool any_number)
      : text_(text), any_number_(any_number), string_(lua) {}

  Token Next() {
    while (std::string_view(" \t\r\n").find(Peek()) != std::string_view::npos) ++at_;
    Token token{kError, at_, "invalid token", 0};
    const char first = Peek();
    constexpr std::string_view kMarks = "{}[]:,";
    constexpr Token::Type kTypes[] = {kObjectBegin, kObjectEnd, kArrayBegin,
                                      kArrayEnd,    kColon,     kComma};
    if (first == '\0') {
      token.type = kEnd;
    } else if (const size_t mark = kMarks.find(first); mark != std::string_view::npos) {
      token.type = kTypes[mark];
      ++at_;
    } else if (first == '"') {
      ReadString(&token);
    } else if (first == '-' || first == '+' || IsDigit(first)) {
      ReadNumber(&token);
    } else if (Skip("true") || Skip("false")) {
      token.type = kBoolean;
      token.number = first == 't' ? 1 : 0;
    } else if (Skip("null")) {
      token.type = kNull;
    } else if (any_number_ && IsOddNumber()) {
      ReadNumber(&token);
    }
    return token;
  }

 private:
  char Peek(size_t ahead = 0) const {
    return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0';
  }
  bool Skip(std::string_view word) {
    if (text_.substr(at_, word.size()) != word) return false;
    at_ += word.size();
    return true;
  }

  // Says whether strtod takes what stands here for a number that JSON does not have.
  bool IsOddNumber() const {
    const size_t sign = Peek() == '-' || Peek() == '+' ? 1 : 0;
    if (Peek(sign) == '0') {
      const char second = Peek(sign + 1);
      return second == 'x' || second == 'X' || IsDigit(second);
    }
    const std::string word = Lower(text_.substr(std::min(at_ + sign, text_.size()), 3));
    return word == "inf" || word == "nan";
  }

  void ReadNumber(Token* token) {
    const char* const begin = text_.data() + at_;
    char* end = nullptr;
    token->number = std::strtod(begin, &end);
    if (begin == end || (!any_number_ && IsOddNumber())) {
      token->text = "invalid number";
      return;
    }
    token->type = kNumber;
    at_ += static_cast<size_t>(end - begin);
  }

  void ReadString(Token* token) {
    string_.Clear();
    for (++at_; Peek() != '"'; ++at_) {
      const char c = Peek();
      if (c == '\0') {
        *token = {kError, at_, "unexpected end of string", 0};
        return;
      }
      if (c != '\\') {
        string_ += c;
        continue;
      }
      constexpr std::string_view kLetters = "\"\\/bfnrt";
      const size_t letter = kLetters.find(Peek(1));
      if (Peek(1) == 'u') {
        if (!ReadCodePoint()) {
          *token = {kError, at_, "invalid unicode escape code", 0};
          return;
        }
      } else if (Peek(1) == '\0' || letter == std::string_view::npos) {
        *token = {kError, at_, "invalid escape code", 0};
        return;
      } else {
        string_ += "\"\\/\b\f\n\r\t"[letter];
        ++at_;
      }
    }
    ++at_;
    token->type = kString;
    token->text = string_.text();
  }

  // Reads the four digits behind a `\u`, or returns -1.
  int Digits(size_t from) const {
    int number = 0;
    for (size_t i = from; i < from + 4; ++i) {
      const char c = Peek(i);
      const auto lower = static_cast<char>(c | 0x20);
      const bool letter = lower >= 'a' && lower <= 'f';
      if (!IsDigit(c) && !letter) return -1;
      number = 16 * number + (letter ? lower - 'a' + 10 : c - '0');
    }
    return number;
  }

  // Reads `\u` with one code or two that belong together, up to its last digit.
  bool ReadCodePoint() {
    int code = Digits(2);
    size_t size = 6;
    if (code < 0 || (code & 0xfc00) == 0xdc00) return false;
    if ((code & 0xfc00) == 0xd800) {
      const int low = Peek(6) == '\\' && Peek(7) == 'u' ? Digits(8) : -1;
      if (low < 0 || (low & 0xfc00) != 0xdc00) return false;
      code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
      size = 12;
    }
    const auto add = [this](int byte) { string_ += static_cast<char>(byte); };
    if (code < 0x80) {
      add(code);
    } else if (code < 0x800) {
      add(0xc0 | code >> 6);
    } else if (code < 0x10000) {
      add(0xe0 | code >> 12);
    } else {
      add(0xf0 | code >> 18);
      add(0x80 | (code >> 12 & 0x3f));
    }
    if (code >= 0x800) add(0x80 | (code >> 6 & 0x3f));
    if (code >= 0x80) add(0x80 | (code & 0x3f));
    at_ += size - 1;
    return true;
  }

  std::string_view text_;
  bool any_number_;
  size_t at_ = 0;
  ScriptBuffer string_;  // the last one, without its escapes
};

class JsonDecoder {
 public:
  JsonDecoder(lua_State* lua, std::string_view text)
      : lua_(lua),
        most_depth_(LuaState::Of(lua).run.json.decode_depth),
        scanner_(lua, text, LuaState::Of(lua).run.json.decode_invalid_numbers) {}

  // Pushes what the text stands for.
  void Push() {
    Advance();
    PushValue();
    Advance();
    if (token_.type != kEnd) Refuse("the end");
  }

 private:
  // Not inlined, so that no token lies in the recursive frames, of which there may be 8000.
  [[gnu::noinline]] void Advance() { token_ = scanner_.Next(); }

  void Refuse(const char* expected) {
    const char* const name =
        token_.type == kError ? token_.text.data() : kTokenNames[static_cast<size_t>(token_.type)];
    luaL_error(lua_, "Expected %s but found %s at character %d", expected, name,
               static_cast<int>(token_.at + 1));
  }

  void PushValue() {
    switch (token_.type) {
      case kString:
        return PushText(lua_, token_.text);
      case kNumber:
        return lua_pushnumber(lua_, token_.number);
      case kBoolean:
        return lua_pushboolean(lua_, token_.number != 0 ? 1 : 0);
      case kNull:
        return lua_pushlightuserdata(lua_, nullptr);
      case kObjectBegin:
        return PushObject();
      case kArrayBegin:
        return PushArray();
      default:
        Refuse("value");
    }
  }

  void Enter() {
    if (++depth_ > most_depth_ || lua_checkstack(lua_, 4) == 0) {
      luaL_error(lua_, "Found too many nested data structures (%d) at character %d", depth_,
                 static_cast<int>(token_.at + 1));
    }
    lua_newtable(lua_);
  }

  void PushObject() {
    Enter();
    Advance();
    for (bool more = token_.type != kObjectEnd; more;) {
      if (token_.type != kString) Refuse("object key string");
      PushText(lua_, token_.text);
      Advance();
      if (token_.type != kColon) Refuse("colon");
      Advance();
      PushValue();
      lua_rawset(lua_, -3);
      Advance();
      more = token_.type != kObjectEnd;
      if (more && token_.type != kComma) Refuse("comma or object end");
      if (more) Advance();
    }
    --depth_;
  }

  void PushArray() {
    Enter();
    Advance();
    int size = 0;
    for (bool more = token_.type != kArrayEnd; more;) {
      PushValue();
      lua_rawseti(lua_, -2, ++size);
      Advance();
      more = token_.type != kArrayEnd;
      if (more && token_.type != kComma) Refuse("comma or array end");
      if (more) Advance();
    }
    --depth_;
  }

  lua_State* lua_;
  int most_depth_;
  int depth_ = 0;
  JsonScanner scanner_;
  Token token_;  // the one that was read last
};

}  // namespace

int DecodeJson(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  const std::string_view text = TextArgument(lua, 1);
  if (text.size() >= 2 && (text[0] == '\0' || text[1] == '\0')) {
    return luaL_error(lua, "JSON parser does not support UTF-16 or UTF-32");
  }
  JsonDecoder(lua, text).Push();
  return 1;
}

}  // namespace gossamer
