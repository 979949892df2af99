// Counts heap allocations: a program that links allocations.cc gets its operator new.
//
// Thread safety: none; the program must have one thread.
#ifndef GOSSAMER_TESTS_BENCH_ALLOCATIONS_H_
#define GOSSAMER_TESTS_BENCH_ALLOCATIONS_H_

#include <cstdint>

namespace gossamer::bench {

// Returns how many there have been since the program started.
uint64_t Allocations();
// Returns the most bytes that were in use at once since the previous call. Memory with a special
// alignment is not counted.
uint64_t TakePeakBytes();

}  // namespace gossamer::bench

#endif  // GOSSAMER_TESTS_BENCH_ALLOCATIONS_H_
