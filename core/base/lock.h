// A mutex interface that a multithreaded host supplies for a shared table.
#ifndef GOSSAMER_CORE_BASE_LOCK_H_
#define GOSSAMER_CORE_BASE_LOCK_H_

namespace gossamer {

class Lock {
 public:
  virtual ~Lock() = default;
  virtual void Acquire() = 0;
  virtual void Release() = 0;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_BASE_LOCK_H_
