// A statically linked guest that uses its arguments, a thread, thread-local data and the clock.
#include <pthread.h>
#include <unistd.h>

#include <cstdio>
#include <ctime>

namespace {

thread_local unsigned sleep_s = 3600;

void* Sleep(void* /*argument*/) {
  sleep(sleep_s);
  return nullptr;
}

}  // namespace

int main(int argc, char** argv) {
  std::printf("%d %s\n", argc, argv[argc - 1]);
  pthread_t thread;
  if (pthread_create(&thread, nullptr, Sleep, nullptr) != 0) return 1;
  pthread_join(thread, nullptr);
  std::printf("%ld\n", std::time(nullptr));
}
