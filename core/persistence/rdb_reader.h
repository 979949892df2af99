// An RdbReader reads an RDB file in whatever pieces it arrives.
//
// It reads the files of Redis and Valkey, also of newer versions as long as it knows their types.
// What it is given is never trusted: lengths are checked before memory is allocated, and the
// checksum at the end is compared. An error is final and names the byte where it was found;
// absl::StatusCode::kUnimplemented says that the RDB file is in order, but has something that this
// build cannot hold. SOURCE: Valkey 9.2, rdb.c rdbLoadRio(). Thread safety: none.
#ifndef GOSSAMER_CORE_PERSISTENCE_RDB_READER_H_
#define GOSSAMER_CORE_PERSISTENCE_RDB_READER_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "core/keyspace/keyspace.h"
#include "core/persistence/pending_import.h"

namespace gossamer {

class RdbCursor;
class RdbPathReader;
class RdbStreamReader;
class RdbTemplates;

// What an RDB file says of a key besides its value.
struct RdbKeyFacts {
  Expiry expiry;
  std::optional<uint64_t> idle_s;
  std::optional<uint32_t> frequency;
  std::vector<Expiry> field_expiries;  // of a hash or set: one for each element, or none at all
  bool never_evicted = false;          // by BLESS of Redis
};

struct RdbString {
  std::string_view key;
  std::string_view value;
  RdbKeyFacts facts;
};

class RdbSink {
 public:
  // Whether to read newer RDB versions too, as long as they contain nothing unknown.
  virtual bool tries_any_version() const { return true; }
  virtual void OnAux(std::string_view name, std::string_view value) = 0;
  // Returns an error if the key cannot be taken.
  virtual absl::Status OnString(DatabaseId database, std::string_view key, std::string_view value,
                                const RdbKeyFacts& facts) = 0;
  // The same for a collection. Elements of a hash are fields and values in turn, those of a sorted
  // set members and the 8 bytes of their scores. A path hash has groups of a path, a decimal count,
  // and so many fields with their values; a part may continue the last path of the one before.
  virtual absl::Status OnElements(DatabaseId database, std::string_view key, ValueType type,
                                  std::span<const std::string_view> elements,
                                  const RdbKeyFacts& facts) = 0;
  // A sink that returns true gets the leading elements of a large collection in calls of OnPart, as
  // they arrive, and only the last ones in OnElements.
  virtual bool takes_parts() const { return false; }
  virtual absl::Status OnPart(DatabaseId /*database*/, std::string_view /*key*/, ValueType /*type*/,
                              std::span<const std::string_view> /*elements*/,
                              const RdbKeyFacts& /*facts*/) {
    return absl::OkStatus();
  }
  virtual absl::Status OnStream(DatabaseId /*database*/, std::string_view /*key*/,
                                Stream&& /*stream*/, const RdbKeyFacts& /*facts*/) {
    return absl::UnimplementedError("a stream, which this reader does not accept");
  }
  // Called for an empty collection, which creates no key.
  virtual void OnEmpty(std::string_view /*key*/) {}
  virtual void OnImport(const PendingImport& /*import*/) {}
  // Takes the code of a library of functions.
  virtual absl::Status OnFunctions(std::string_view /*code*/) {
    return absl::UnimplementedError("a function library, which this reader does not accept");
  }
  // Takes up to Keyspace::kMaxPrefetched consecutive strings, so that their lookups can overlap.
  // The default calls OnString for each.
  virtual absl::Status OnStrings(DatabaseId database, std::span<const RdbString> strings);
  // For a sink that takes parts of some types only.
  virtual bool takes_parts_of(ValueType /*type*/) const { return takes_parts(); }
  // Takes a write to the keys so far: see rdb_command.h.
  virtual absl::Status OnCommand(DatabaseId /*database*/,
                                 std::span<const std::string_view> /*words*/) {
    return absl::UnimplementedError("a command among the keys, which this reader does not accept");
  }

 protected:
  ~RdbSink() = default;
};

// What is wrong with a payload of DUMP: it is damaged or of a newer version, it is malformed, or it
// is a value that this build cannot hold.
enum class PayloadError : uint8_t { kNone, kChecksum, kFormat, kType };
// Removes the version and the checksum at the end of a payload, and stores the version in *version
// if that is given. Returns false if the payload is damaged, or too new without `any_version`.
bool TakePayloadFooter(std::string_view* payload, bool any_version = true, int* version = nullptr);
// Reads the payload of DUMP, and gives the value to the sink under an empty key. *why gets what is
// known of a wrong format.
PayloadError ReadDumpPayload(std::string_view payload, RdbSink* sink, std::string* why = nullptr);

class RdbReader {
 public:
  // `sink` outlives the reader. Bytes behind the end are an error unless `more_follows`.
  explicit RdbReader(RdbSink* sink, bool more_follows = false);
  ~RdbReader();

  // Takes the next bytes.
  absl::Status Feed(std::string_view bytes);
  // The end was read, and the checksum fits.
  bool done() const { return stage_ == Stage::kDone; }
  // Once done(): the bytes of the last Feed that followed the end of the RDB data.
  std::string_view rest() const { return rest_; }
  // No item is incomplete.
  bool between_items() const {
    return rest_.empty() && !collection_ && !stream_ && !paths_ && !reads_template();
  }

 private:
  friend PayloadError ReadDumpPayload(std::string_view payload, RdbSink* sink, std::string* why);

  enum class Stage : uint8_t { kMagic, kItems, kChecksum, kDone };

  // Reads one item from the front of `bytes` and returns how long it is: 0 when it is not whole.
  size_t ReadItem(std::string_view bytes);
  size_t ReadMagic(std::string_view bytes);
  size_t ReadChecksum(std::string_view bytes);
  // Records an error at offset position_ + `ahead`.
  void Fail(std::string_view what, size_t ahead = 0);

  void ReadOpcode(uint8_t opcode, RdbCursor* at);
  void ReadImport(RdbCursor* at);
  void ReadKey(uint8_t type, RdbCursor* at);
  std::string_view ReadName(RdbCursor* at, std::string* room) const;
  void ReadString(RdbCursor* at);
  void DeliverStrings();
  void ReadElements(uint8_t type, std::string_view key, RdbCursor* at);
  // Ends with an error: the key holds `what`.
  void Refuse(std::string_view key, std::string_view what);
  void ReadStreamPart(RdbCursor* at);
  RdbTemplates& templates();
  bool reads_template() const;
  void ReadTemplatePart(RdbCursor* at);
  void ReadBitmap(std::string_view key, RdbCursor* at);
  void BeginPathHash(std::string_view key, RdbCursor* at);
  size_t ReadParts(std::string_view bytes);
  // Adds the elements in a packed string, and returns false if it is malformed.
  bool AddUnpacked(uint8_t type, std::string_view packed);
  // Passes the elements at hand to the sink, and ends the collection if none are left to read.
  void Deliver(size_t ahead);

  // A collection of which some elements were read.
  struct Unfinished {
    uint8_t type = 0;
    std::string key;
    uint64_t left = 0;       // texts, or nodes
    bool has_parts = false;  // the sink has got some of them
    int64_t soonest_ms = 0;  // for rdb::ExpiryPlace::kBefore
  };

  // The elements at hand. They refer to the input where they can, and otherwise to chunks.
  class Texts {
   public:
    size_t size() const { return views_.size(); }
    size_t bytes() const { return bytes_; }
    // `text` must stay valid until Keep or Clear.
    void Add(std::string_view text) {
      bytes_ += text.size();
      views_.emplace_back(text.data(), text.size());
    }
    // These return a text that is valid until Clear.
    std::string_view Copy(std::string_view text);
    std::string_view Digits(int32_t number);
    // Copies the texts that were added from `input`, which is about to go away.
    void Keep(std::string_view input);
    // The views may be changed before Clear.
    std::vector<std::string_view>* views() { return &views_; }
    void Clear();

   private:
    static constexpr size_t kChunkBytes = 4096;

    char* Allocate(size_t bytes);

    std::vector<std::string_view> views_;
    size_t kept_ = 0;  // so many views do not refer to the input
    size_t bytes_ = 0;
    std::vector<std::unique_ptr<char[]>> chunks_;
    std::span<char> unused_;  // of the last chunk
  };

  RdbSink& sink_;
  bool more_follows_;
  Stage stage_ = Stage::kMagic;
  std::string rest_;       // the start of an incomplete item
  size_t wanted_ = 0;      // minimum size of that item, in bytes
  uint64_t position_ = 0;  // file offset of the current item
  bool has_checksum_ = true;
  bool is_payload_ = false;  // of DUMP: its first item is a key without a name
  bool redis_only_ = false;  // see rdb::kFirstRedisOnlyVersion
  uint64_t crc_ = 0;
  DatabaseId database_;
  uint32_t imports_ = 0;
  RdbKeyFacts facts_;  // of the next key
  // Strings that wait for the sink. They refer to the input or to `rooms_`, so none outlasts Feed.
  std::vector<RdbString> strings_;
  std::vector<std::string> rooms_;
  std::optional<Unfinished> collection_;
  Texts texts_;
  std::unique_ptr<RdbStreamReader> stream_;
  std::unique_ptr<RdbTemplates> templates_;
  std::unique_ptr<RdbPathReader> paths_;
  absl::Status error_;
};

}  // namespace gossamer

#endif  // GOSSAMER_CORE_PERSISTENCE_RDB_READER_H_
