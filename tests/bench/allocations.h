// Counts heap allocations: a program that links allocations.cc gets its operator new.
//
// Thread safety: none; the program must have one thread.
#ifndef GOSSAMER_TESTS_BENCH_ALLOCATIONS_H_
#define GOSSAMER_TESTS_BENCH_ALLOCATIONS_H_

#include <cstdint>

namespace gossamer::bench {

// Returns how many there have been since the program started.
uint64_t Allocations();

}  // namespace gossamer::bench

#endif  // GOSSAMER_TESTS_BENCH_ALLOCATIONS_H_
