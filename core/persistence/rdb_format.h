// The constants of the RDB format. SOURCE: Valkey 9.2, rdb.h. SOURCE: Redis 8.12, rdb.h.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_FORMAT_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_FORMAT_H_

#include <cstdint>

namespace gossamer::rdb {

// The oldest version that can hold strings as we write them. Every server since Redis 7.0 reads it.
inline constexpr int kWrittenVersion = 10;
// Older RDB files end without a checksum.
inline constexpr int kChecksumVersion = 5;
// The RDB version of Valkey 9, required for hash field expiry.
inline constexpr int kFieldExpiryVersion = 80;
// The RDB version of Valkey 9.2, required for path hashes.
inline constexpr int kPathHashVersion = 81;
// From this version on, Redis and Valkey give different meanings to new types and opcodes.
inline constexpr int kFirstRedisOnlyVersion = 12;
// Valkey's own versions begin here, and Redis's stay below.
inline constexpr int kFirstValkeyOnlyVersion = 80;
// The newest versions that this build knows: those of Redis 8.12 and Valkey 9.2.
inline constexpr int kMaxRedisVersion = 17;
inline constexpr int kMaxValkeyVersion = 81;
// The version of files with a kExpiringSetType. Other servers refuse it before they discard data.
inline constexpr int kExpiringSetVersion = 999;

constexpr bool IsKnownVersion(int version) {
  return version == kExpiringSetVersion ||
         version <= (version < kFirstValkeyOnlyVersion ? kMaxRedisVersion : kMaxValkeyVersion);
}

enum Opcode : uint8_t {
  kRedisNoEviction = 241,
  kRedisHashTemplate = 242,
  kSlotImport = 243,
  kSlotInfo = 244,
  kFunction = 245,
  kFunctionOld = 246,
  kModuleAux = 247,
  kIdle = 248,
  kFrequency = 249,
  kAux = 250,
  kResize = 251,
  kExpiryMs = 252,
  kExpirySeconds = 253,
  kSelect = 254,
  kEnd = 255,
};

// Types of values. Those with elements one by one, and kStreamType2, are what we write; the others
// are read.
enum Type : uint8_t {
  kStringType = 0,
  kListType = 1,
  kSetType = 2,
  kDecimalSortedSetType = 3,
  kHashType = 4,
  kSortedSetType = 5,
  kZipmapHashType = 9,
  kZiplistType = 10,
  kIntsetSetType = 11,
  kZiplistSortedSetType = 12,
  kZiplistHashType = 13,
  kZiplistsType = 14,
  kStreamType = 15,
  kListpackHashType = 16,
  kListpackSortedSetType = 17,
  kQuicklistType = 18,
  kStreamType2 = 19,  // with the counts of entries added and read
  kListpackSetType = 20,
  kStreamType3 = 21,       // and with the times when consumers were active
  kExpiringHashType = 22,  // of Valkey alone: each value is followed by its expiry, or by -1
  kPathHashType = 23,      // of Valkey alone
  // Of Redis alone. Both hashes begin with the soonest expiry of their fields.
  kRedisExpiringHashType = 24,  // each field follows its expiry: 1 + offset from the soonest, or 0
  kRedisExpiringListpackType = 25,  // each value is followed by its expiry, or by 0
  kRedisStreamType4 = 26,           // ends with the state of idempotent producers
  kRedisStreamType5 = 27,           // and each group with the entries that XNACK has released
  // Hashes whose field names are stored apart from the values; see rdb_templates.h.
  kRedisNamesListpackType = 29,
  kRedisTemplateListpackType = 30,
  kRedisNamesHashType = 31,
  kRedisTemplateHashType = 32,
  kRedisBitmapType = 33,  // its length in bytes, and a string that roaring.h reads
  // Sets whose members expire, in the forms of those hashes.
  kRedisExpiringListpackSetType = 34,
  kRedisExpiringSetType = 35,
  // Of Gossamer alone, far from the numbers that the others will use next: such a set in the form
  // of kExpiringHashType. Valkey has no type for it, and one file cannot have types of both
  // servers.
  kExpiringSetType = 200,
};

constexpr bool HasTemplate(uint8_t type) {
  return type >= kRedisNamesListpackType && type <= kRedisTemplateHashType;
}

constexpr bool IsStream(uint8_t type) {
  return type == kStreamType || type == kStreamType2 || type == kStreamType3 ||
         type == kRedisStreamType4 || type == kRedisStreamType5;
}

// First bytes of long lengths and of specially encoded strings. The top two bits give the form.
inline constexpr uint8_t k32BitLength = 0x80;
inline constexpr uint8_t k64BitLength = 0x81;
inline constexpr uint8_t kInt8 = 0xc0;
inline constexpr uint8_t kInt16 = 0xc1;
inline constexpr uint8_t kInt32 = 0xc2;
inline constexpr uint8_t kCompressed = 0xc3;

}  // namespace gossamer::rdb

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_FORMAT_H_
