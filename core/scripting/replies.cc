#include "core/scripting/replies.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "core/scripting/lua_state.h"

namespace gossamer {
namespace {

// ---- Replies as values ----

// A ReplyReader pushes the values of a reply one by one. It ends at the reply's end whatever that
// promised.
class ReplyReader {
 public:
  ReplyReader(lua_State* lua, std::string_view bytes) : lua_(lua), bytes_(bytes) {}

  void Push() {
    luaL_checkstack(lua_, 6, "the reply is too deep");
    const std::string_view line = Line();
    const char type = line.empty() ? '_' : line[0];
    const std::string_view rest = line.substr(line.empty() ? 0 : 1);
    switch (type) {
      case '+':
        return PushField("ok", rest);
      case '-':
        return PushField("err", rest);
      case ':':
        return lua_pushnumber(lua_, static_cast<lua_Number>(Number(rest)));
      case '$':
        return Number(rest) < 0 ? lua_pushboolean(lua_, 0) : PushText(lua_, Bytes(Number(rest)));
      case '*':
        return Number(rest) < 0 ? lua_pushboolean(lua_, 0) : PushList(Number(rest));
      case '#':
        return lua_pushboolean(lua_, rest == "t" ? 1 : 0);
      case ',':
        lua_createtable(lua_, 0, 1);
        lua_pushnumber(lua_, Fraction(rest));
        return lua_setfield(lua_, -2, "double");
      case '(':
        return PushField("big_number", rest);
      case '=':
        return PushVerbatim(Bytes(Number(rest)));
      case '%':
        return PushPairs("map", Number(rest), true);
      case '~':
        return PushPairs("set", Number(rest), false);
      case '|':
        // What is told about a reply is not for scripts.
        PushPairs("attributes", Number(rest), true);
        lua_pop(lua_, 1);
        return Push();
      default:
        return lua_pushnil(lua_);
    }
  }

 private:
  std::string_view Line() {
    const size_t end = std::min(bytes_.find("\r\n"), bytes_.size());
    const std::string_view line = bytes_.substr(0, end);
    bytes_.remove_prefix(std::min(end + 2, bytes_.size()));
    return line;
  }
  std::string_view Bytes(int64_t size) {
    const std::string_view bytes = bytes_.substr(0, static_cast<size_t>(size));
    bytes_.remove_prefix(std::min(bytes.size() + 2, bytes_.size()));
    return bytes;
  }
  static int64_t Number(std::string_view text) {
    int64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
  }
  static double Fraction(std::string_view text) {
    double number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
  }
  // A table with one field.
  void PushField(const char* name, std::string_view text) {
    lua_createtable(lua_, 0, 1);
    PushText(lua_, text);
    lua_setfield(lua_, -2, name);
  }
  void PushList(int64_t size) {
    lua_createtable(lua_, static_cast<int>(std::min<int64_t>(size, INT32_MAX)), 0);
    for (int64_t i = 0; i < size && !bytes_.empty(); ++i) {
      Push();
      lua_rawseti(lua_, -2, static_cast<int>(i + 1));
    }
  }
  void PushPairs(const char* name, int64_t size, bool values) {
    lua_createtable(lua_, 0, 1);
    lua_newtable(lua_);
    for (int64_t i = 0; i < size && !bytes_.empty(); ++i) {
      Push();
      values ? Push() : lua_pushboolean(lua_, 1);
      lua_rawset(lua_, -3);
    }
    lua_setfield(lua_, -2, name);
  }
  void PushVerbatim(std::string_view text) {
    constexpr size_t kFormat = 3;
    lua_createtable(lua_, 0, 1);
    lua_createtable(lua_, 0, 2);
    PushText(lua_, text.substr(std::min(text.size(), kFormat + 1)));
    lua_setfield(lua_, -2, "string");
    PushText(lua_, text.substr(0, kFormat));
    lua_setfield(lua_, -2, "format");
    lua_setfield(lua_, -2, "verbatim_string");
  }

  lua_State* lua_;
  std::string_view bytes_;
};

// ---- Values as replies ----

std::string OneLine(std::string_view text) {
  std::string line(text);
  std::replace_if(line.begin(), line.end(), [](char c) { return c == '\r' || c == '\n'; }, ' ');
  return line;
}

// Numbers lose their fraction. What no reply can hold is the least one.
int64_t WholeNumber(lua_Number number) {
  constexpr lua_Number kEnd = 9223372036854775808.0;
  return number >= -kEnd && number < kEnd ? static_cast<int64_t>(number) : INT64_MIN;
}

// A ReplyMeter tracks the size of the reply that a ValueWriter appends to a string.
class ReplyMeter {
 public:
  // kCount discards the bytes and visits a shared table once, so that it takes neither the memory
  // nor the time of the whole reply.
  enum class Mode : uint8_t { kWrite, kCount };

  ReplyMeter(Mode mode, size_t most_bytes, std::string* out)
      : counts_(mode == Mode::kCount), most_bytes_(most_bytes), out_(*out), begin_(out->size()) {}

  size_t bytes() const { return skipped_ + out_.size() - begin_; }
  bool exceeded() const { return bytes() > most_bytes_; }

  // Returns the string to write: `text`, or an empty one if that is only counted or does not fit.
  std::string_view Admit(std::string_view text) {
    if (!counts_ && bytes() + text.size() <= most_bytes_) return text;
    // An upper bound of the digits that its length takes.
    skipped_ += text.size() + std::to_string(text.size() + 4).size() - 1;
    return "";
  }
  // Counts a table whose size is known, and returns whether it is.
  bool SkipTable(const void* table) {
    if (!counts_) return false;
    const auto known = table_bytes_.find(table);
    if (known != table_bytes_.end()) skipped_ += known->second;
    return known != table_bytes_.end();
  }
  // `from`: bytes() before the table.
  void EndTable(const void* table, size_t from) {
    // Smaller ones cost little to visit again, and much to remember.
    constexpr size_t kLeastRemembered = 256;
    if (counts_ && bytes() - from >= kLeastRemembered) table_bytes_[table] = bytes() - from;
  }
  void EndValue() {
    if (!counts_) return;
    skipped_ = bytes();
    out_.resize(begin_);
  }

 private:
  bool counts_;
  size_t most_bytes_;
  std::string& out_;
  size_t begin_;
  size_t skipped_ = 0;  // bytes of the reply that are not in out_
  absl::flat_hash_map<const void*, size_t> table_bytes_;
};

// A ValueWriter writes the value on the top and pops it. It stops when the meter is exceeded.
class ValueWriter {
 public:
  ValueWriter(lua_State* lua, int script_protocol, ReplyWriter* reply, ReplyMeter* meter)
      : lua_(lua), truth_(script_protocol == 3), reply_(*reply), meter_(*meter) {}

  void Write() {
    constexpr int kSlots = 6;
    if (meter_.exceeded()) return lua_pop(lua_, 1);
    if (lua_checkstack(lua_, kSlots) == 0) {
      reply_.Error("ERR reached lua stack limit");
      return lua_pop(lua_, 1);
    }
    switch (lua_type(lua_, -1)) {
      case LUA_TSTRING:
        reply_.Bulk(Text());
        break;
      case LUA_TBOOLEAN:
        WriteTruth(lua_toboolean(lua_, -1) != 0);
        break;
      case LUA_TNUMBER:
        reply_.Integer(WholeNumber(lua_tonumber(lua_, -1)));
        break;
      case LUA_TTABLE:
        WriteTable();
        break;
      default:
        reply_.Null();
    }
    meter_.EndValue();
    lua_pop(lua_, 1);
  }

 private:
  std::string_view Text() { return meter_.Admit(TextAt(lua_, -1)); }

  void WriteTable() {
    const void* const table = lua_topointer(lua_, -1);
    if (meter_.SkipTable(table)) return;
    const size_t from = meter_.bytes();
    if (!WriteMarked()) WriteList();
    meter_.EndTable(table, from);
  }

  void WriteTruth(bool value) {
    if (truth_) return reply_.Boolean(value);
    value ? reply_.Integer(1) : reply_.Null();
  }

  // Pushes the field of the table on the top if it has this type.
  bool Has(const char* name, int type) {
    lua_pushstring(lua_, name);
    lua_rawget(lua_, -2);
    if (lua_type(lua_, -1) == type) return true;
    lua_pop(lua_, 1);
    return false;
  }

  // Writes a table that stands for a reply of a certain type. Returns false for others.
  bool WriteMarked() {
    if (Has("err", LUA_TSTRING)) {
      reply_.Error(Text());
    } else if (Has("ok", LUA_TSTRING)) {
      reply_.Simple(OneLine(Text()));
    } else if (Has("double", LUA_TNUMBER)) {
      reply_.Double(lua_tonumber(lua_, -1));
    } else if (Has("map", LUA_TTABLE)) {
      reply_.Map(CountPairs());
      WritePairs(true);
    } else if (Has("set", LUA_TTABLE)) {
      reply_.Set(CountPairs());
      WritePairs(false);
    } else if (Has("big_number", LUA_TSTRING)) {
      reply_.BigNumber(OneLine(Text()));
    } else if (Has("verbatim_string", LUA_TTABLE)) {
      WriteVerbatim();
    } else {
      return false;
    }
    lua_pop(lua_, 1);
    return true;
  }

  size_t CountPairs() {
    size_t pairs = 0;
    lua_pushnil(lua_);
    for (; lua_next(lua_, -2) != 0; ++pairs) lua_pop(lua_, 1);
    return pairs;
  }

  void WritePairs(bool values) {
    lua_pushnil(lua_);
    while (lua_next(lua_, -2) != 0) {
      lua_pushvalue(lua_, -2);  // key, value, key
      Write();
      values ? Write() : lua_pop(lua_, 1);
      if (meter_.exceeded()) return lua_pop(lua_, 1);
    }
  }

  void WriteVerbatim() {
    const bool whole = Has("format", LUA_TSTRING);
    const std::string format(whole ? TextAt(lua_, -1).substr(0, 3) : "txt");
    if (whole) lua_pop(lua_, 1);
    if (!Has("string", LUA_TSTRING)) return reply_.Null();
    const std::string_view text = Text();
    if (reply_.resp3()) {
      reply_.Raw("=" + std::to_string(text.size() + 4) + "\r\n" + format + ":");
      reply_.Raw(text);
      reply_.Raw("\r\n");
    } else {
      reply_.Bulk(text);
    }
    lua_pop(lua_, 1);
  }

  // The list ends before the first nil.
  void WriteList() {
    int size = 0;
    for (bool more = true; more; size += more ? 1 : 0) {
      lua_rawgeti(lua_, -1, size + 1);
      more = !lua_isnil(lua_, -1);
      lua_pop(lua_, 1);
    }
    reply_.Array(static_cast<size_t>(size));
    for (int i = 1; i <= size && !meter_.exceeded(); ++i) {
      lua_rawgeti(lua_, -1, i);
      Write();
    }
  }

  lua_State* lua_;
  bool truth_;
  ReplyWriter& reply_;
  ReplyMeter& meter_;
};

}  // namespace

void PushReply(lua_State* lua, std::string_view reply) { ReplyReader(lua, reply).Push(); }

bool WriteValueWithinLimit(lua_State* lua, int script_protocol, int client_protocol,
                           std::string* reply) {
  using enum ReplyMeter::Mode;
  // A reply up to this size is written in one pass. A larger one is measured first.
  constexpr size_t kUnmeasuredBytes = size_t{1} << 20;
  const LuaState& state = LuaState::Of(lua);
  const size_t before = reply->size();
  ReplyWriter writer(client_protocol, reply);
  size_t bytes = 0;
  const auto fits = [&](ReplyMeter::Mode mode, size_t most_bytes) {
    ReplyMeter meter(mode, most_bytes, reply);
    lua_pushvalue(lua, -1);
    ValueWriter(lua, script_protocol, &writer, &meter).Write();
    bytes = meter.bytes();
    if (mode == kCount || bytes > most_bytes) reply->resize(before);
    return bytes <= most_bytes;
  };
  bool written = fits(kWrite, std::min(kUnmeasuredBytes, state.free_bytes()));
  // Garbage may take all of the memory that is in use, so the whole limit bounds the count.
  if (!written && fits(kCount, state.bytes() + state.free_bytes()) && MakeRoom(lua, bytes)) {
    reply->reserve(before + bytes);
    // The count is too low for a table that contains itself.
    written = fits(kWrite, state.free_bytes());
  }
  lua_pop(lua, 1);
  return written;
}

int RaiseError(lua_State* lua, std::string_view text) {
  lua_createtable(lua, 0, 1);
  PushText(lua, text);
  lua_setfield(lua, -2, "err");
  return lua_error(lua);
}

}  // namespace gossamer
