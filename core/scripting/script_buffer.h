// A ScriptBuffer holds bytes that a library function builds for a script. They count against the
// memory limit of the script's state, since a small table can refer to one value many times.
//
// A function that adds bytes raises Lua's error "not enough memory" at the limit, so it must run
// under LuaState::Protect. Thread safety: that of the state.
#ifndef GOSSAMER_CORE_SCRIPTING_SCRIPT_BUFFER_H_
#define GOSSAMER_CORE_SCRIPTING_SCRIPT_BUFFER_H_

#include <algorithm>
#include <cstddef>
#include <lua5.1/lua.hpp>
#include <string_view>

namespace gossamer {

class ScriptBuffer {
 public:
  explicit ScriptBuffer(lua_State* lua) : lua_(lua) {}
  ~ScriptBuffer() { SetCapacity(0); }
  ScriptBuffer(const ScriptBuffer&) = delete;
  ScriptBuffer& operator=(const ScriptBuffer&) = delete;

  void operator+=(char byte) {
    if (size_ == capacity_) Grow(1);
    data_[size_++] = byte;
  }
  void operator+=(std::string_view bytes) {
    if (bytes.size() > capacity_ - size_) Grow(bytes.size());
    std::copy(bytes.begin(), bytes.end(), data_ + size_);
    size_ += bytes.size();
  }
  void Clear() { size_ = 0; }

  size_t size() const { return size_; }
  std::string_view text() const { return size_ == 0 ? "" : std::string_view(data_, size_); }
  // Pushes the bytes as a string.
  void Push();

 private:
  void Grow(size_t more);
  // Returns false, and changes nothing, if there is not enough memory.
  bool SetCapacity(size_t capacity);

  lua_State* lua_;
  char* data_ = nullptr;
  size_t size_ = 0;
  size_t capacity_ = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_SCRIPTING_SCRIPT_BUFFER_H_
