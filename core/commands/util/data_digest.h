// Digests of keys and of all data, by which two servers find out whether they hold the same.
//
// They are those of DEBUG DIGEST and DEBUG DIGEST-VALUE: SHA-1 over each key, joined so that the
// order of keys does not count. Valkey and Redis give the same for the same data. SOURCE: Valkey
// 9.1, debug.c computeDatasetDigest() and xorObjectDigest(). Thread safety: that of the keyspace.
#ifndef GOSSAMER_CORE_COMMANDS_UTIL_DATA_DIGEST_H_
#define GOSSAMER_CORE_COMMANDS_UTIL_DATA_DIGEST_H_

#include "core/base/sha.h"
#include "core/keyspace/keyspace.h"

namespace gossamer {

// Returns the digest of a value and its expiry, excluding the key name.
Sha1Digest DigestOfValue(const Entry& entry);
Sha1Digest DigestOfAll(const Keyspace& keys);
// Values with consumer groups or expiring fields count as different, as digests leave those out.
bool HaveSameValue(const Entry& one, const Entry& other);

}  // namespace gossamer

#endif  // GOSSAMER_CORE_COMMANDS_UTIL_DATA_DIGEST_H_
