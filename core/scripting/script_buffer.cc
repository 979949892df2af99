#include "core/scripting/script_buffer.h"

#include "core/scripting/lua_state.h"

namespace gossamer {
namespace {

constexpr size_t kLeastBufferGrowth = 256;

}  // namespace

void ScriptBuffer::Push() {
  // Near the limit the copy needs the spare capacity.
  if (size_ > LuaState::Of(lua_).free_bytes()) SetCapacity(size_);
  PushText(lua_, text());
}

void ScriptBuffer::Grow(size_t more) {
  const size_t missing = size_ + more - capacity_;
  if (MakeRoom(lua_, missing)) {
    const size_t left = LuaState::Of(lua_).free_bytes() - missing;
    const size_t spare = std::min(std::max(capacity_, kLeastBufferGrowth), left / 2);
    if (SetCapacity(capacity_ + missing + spare)) return;
  }
  // The error handler runs before the stack is unwound, and needs memory too.
  Clear();
  SetCapacity(0);
  RaiseOutOfMemory(lua_);
}

bool ScriptBuffer::SetCapacity(size_t capacity) {
  void* state = nullptr;
  const lua_Alloc allocate = lua_getallocf(lua_, &state);
  void* const data = allocate(state, data_, capacity_, capacity);
  if (data == nullptr && capacity != 0) return false;
  data_ = static_cast<char*>(data);
  capacity_ = capacity;
  return true;
}

}  // namespace gossamer
