#include "core/persistence/command_writer.h"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <deque>
#include <span>

#include "core/base/integer_text.h"
#include "core/keyspace/frozen_path_hash.h"
#include "core/keyspace/stream.h"
#include "core/persistence/value_encoder.h"

namespace gossamer {
namespace {

// The shortest text that is read as the same number.
std::string ShortestText(double number) {
  std::array<char, 32> text;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr};
}

std::string_view CommandFor(ValueType type) {
  switch (type) {
    case ValueType::kList:
      return "RPUSH";
    case ValueType::kSet:
      return "SADD";
    case ValueType::kSortedSet:
      return "ZADD";
    default:
      return "HMSET";
  }
}

void AppendCommand(const std::vector<std::string_view>& words, std::string* out) {
  const auto append_number = [out](char kind, size_t number) {
    out->push_back(kind);
    out->append(IntegerText(static_cast<int64_t>(number)).view());
    out->append("\r\n");
  };
  append_number('*', words.size());
  for (const std::string_view word : words) {
    append_number('$', word.size());
    out->append(word);
    out->append("\r\n");
  }
}

void AppendExpiry(std::string_view key, Expiry expiry, std::string* out) {
  if (expiry.exists()) AppendCommand({"PEXPIREAT", key, IntegerText(expiry.unix_ms).view()}, out);
}

// An ElementBatch collects the elements of a collection into commands.
class ElementBatch {
 public:
  ElementBatch(ValueType type, std::string_view key, std::string* out)
      : type_(type), key_(key), out_(out) {}
  ~ElementBatch() { Flush(); }
  ElementBatch(const ElementBatch&) = delete;
  ElementBatch& operator=(const ElementBatch&) = delete;

  void Add(std::string_view element) {
    constexpr size_t kMaxElements = 64;
    arguments_.emplace_back(element);
    if (++elements_ == kMaxElements) Flush();
  }
  void Add(const Field& field) {
    if (field.expiry.exists() && type_ == ValueType::kSet) {
      // A Valkey replica skips a command that it does not know, but must not lose the member.
      AppendCommand({"SADD", key_, field.name.view()}, out_);
      return AppendCommand({"SPEXPIREAT", key_, IntegerText(field.expiry.unix_ms).view(), "MEMBERS",
                            "1", field.name.view()},
                           out_);
    }
    if (field.expiry.exists()) {
      return AppendCommand({"HSETEX", key_, "PXAT", IntegerText(field.expiry.unix_ms).view(),
                            "FIELDS", "1", field.name.view(), field.value.view()},
                           out_);
    }
    if (type_ == ValueType::kSortedSet) arguments_.push_back(ShortestText(field.score));
    if (type_ == ValueType::kHash) arguments_.emplace_back(field.name.view());
    Add(type_ == ValueType::kHash ? field.value.view() : field.name.view());
  }

 private:
  void Flush() {
    if (std::exchange(elements_, 0) == 0) return;
    std::vector<std::string_view> words = {CommandFor(type_), key_};
    words.insert(words.end(), arguments_.begin(), arguments_.end());
    AppendCommand(words, out_);
    arguments_.clear();
  }

  ValueType type_;
  std::string_view key_;
  std::string* out_;
  std::vector<std::string> arguments_;
  size_t elements_ = 0;
};

void AppendCollection(const Entry& entry, std::string* out) {
  ElementBatch batch(entry.type(), entry.key(), out);
  const Collection& collection = *CollectionOf(entry);
  if (entry.type() != ValueType::kList) {
    return static_cast<const FieldTable&>(collection).ForEach([&](const Field& field) {
      batch.Add(field);
    });
  }
  static_cast<const ElementList&>(collection).VisitFrom(0, [&](std::string_view element) {
    batch.Add(element);
    return true;
  });
}

// A PathBatch collects the fields of a path hash into commands, each for one path.
class PathBatch final : public PathVisitor {
 public:
  // `key` and *path outlive the batch. *path keeps the latest path for the next batch.
  PathBatch(std::string_view key, std::string* path, std::string* out)
      : key_(key), path_(*path), out_(out) {}
  ~PathBatch() { Flush(); }
  PathBatch(const PathBatch&) = delete;
  PathBatch& operator=(const PathBatch&) = delete;

  void OnPath(std::string_view path, size_t /*fields*/) override {
    Flush();
    path_ = path;
  }
  void OnField(std::string_view name, std::string_view value) override {
    constexpr size_t kMaxFields = 64;
    pairs_.emplace_back(name);
    pairs_.emplace_back(value);
    if (pairs_.size() == 2 * kMaxFields) Flush();
  }

 private:
  void Flush() {
    if (pairs_.empty()) return;
    const std::string count = std::to_string(pairs_.size() / 2);
    std::vector<std::string_view> words = {"PHSET", key_, path_, "FIELDS", count};
    words.insert(words.end(), pairs_.begin(), pairs_.end());
    AppendCommand(words, out_);
    pairs_.clear();
  }

  std::string_view key_;
  std::string& path_;
  std::string* out_;
  std::vector<std::string> pairs_;
};

// StreamCommands recreate a stream. Only an entry that exists can be claimed, and only an entry
// creates a stream. So placeholders stand in for pending entries that were deleted, until the
// groups are created.
class StreamCommands {
 public:
  StreamCommands(std::string_view key, FrozenStream* stream)
      : key_(key), stream_(*stream), summary_(stream->summary()) {}

  // The tasks share the ownership of `self`.
  static void Encode(const std::shared_ptr<StreamCommands>& self, ValueEncoder* encoder) {
    encoder->Repeat([self](std::string* /*out*/) { return self->CopyPending(); });
    encoder->Repeat([self](std::string* out) { return self->AddBlock(out); });
    for (const FrozenStream::Group& group : self->summary_.groups) {
      encoder->Once([self, &group](std::string* out) { self->AddGroup(group, out); });
      for (const FrozenStream::Consumer& consumer : group.consumers) {
        encoder->ForEach(consumer.pending,
                         [self, &group, &consumer](StreamId id, std::string* out) {
                           self->Claim(group, consumer, id, out);
                         });
      }
    }
    encoder->ForEach(self->placeholders_,
                     [self](StreamId id, std::string* out) { self->Delete(id, out); });
    encoder->Once([self](std::string* out) { self->Finish(out); });
    encoder->Repeat([self](std::string* /*out*/) { return self->stream_.FreeGroups(); });
  }

 private:
  // The pending entries of a group from `at` on.
  struct Rest {
    bool empty() const { return at == pending->size(); }
    StreamId first() const { return (*pending)[at].id; }

    const ChunkedVector<FrozenStream::Pending>* pending;
    size_t at = 0;
  };

  bool CopyPending() {
    if (stream_.CopyPending()) return true;
    for (const FrozenStream::Group& group : summary_.groups) {
      if (!group.pending.empty()) unmatched_.push_back({&group.pending});
    }
    return false;
  }

  // Adds the first pending entry that is missing before `next`. Returns false if there is none.
  bool AddPlaceholder(std::optional<StreamId> next, std::string* out) {
    std::erase_if(unmatched_, [](const auto& pending) { return pending.empty(); });
    const auto first = std::ranges::min_element(unmatched_, {}, &Rest::first);
    if (first == unmatched_.end() || (next && first->first() >= *next)) return false;
    const StreamId id = first->first();
    Match(id);
    if (id != StreamId{} && id <= summary_.last_id) AddEmptyEntry(id, out);
    return true;
  }
  void AddEmptyEntry(StreamId id, std::string* out) {
    AppendCommand({"XADD", key_, id.Text(), "", ""}, out);
    placeholders_.push_back(id);
  }
  void Match(StreamId id) {
    for (Rest& rest : unmatched_) {
      if (!rest.empty() && rest.first() == id) ++rest.at;
    }
  }

  bool AddBlock(std::string* out) {
    // Trimming can have removed any number of pending entries before the first one.
    if (stream_.size() != 0 && AddPlaceholder(summary_.first_id, out)) return true;
    const auto add = [&](std::string_view /*names*/, std::span<const StreamEntry> entries) {
      for (const StreamEntry& entry : entries) {
        while (AddPlaceholder(entry.id, out)) {
        }
        Match(entry.id);
        std::vector<std::string> words = {"XADD", key_, entry.id.Text()};
        entry.ForEachText([&words](std::string_view text) { words.emplace_back(text); });
        AppendCommand({words.begin(), words.end()}, out);
      }
    };
    if (stream_.Next(add) || AddPlaceholder(std::nullopt, out)) return true;
    if (stream_.size() == 0 && placeholders_.empty()) AddEmptyEntry({0, 1}, out);
    return false;
  }

  void AddGroup(const FrozenStream::Group& group, std::string* out) const {
    AppendCommand({"XGROUP", "CREATE", key_, group.name, group.position.last_id.Text(),
                   "ENTRIESREAD", IntegerText(group.position.entries_read.value_or(-1)).view()},
                  out);
    for (const FrozenStream::Consumer& consumer : group.consumers) {
      AppendCommand({"XGROUP", "CREATECONSUMER", key_, group.name, consumer.name}, out);
    }
  }

  void Claim(const FrozenStream::Group& group, const FrozenStream::Consumer& consumer, StreamId id,
             std::string* out) const {
    size_t at = 0;
    for (size_t step = std::bit_floor(group.pending.size()); step != 0; step /= 2) {
      if (at + step < group.pending.size() && group.pending[at + step].id <= id) at += step;
    }
    const FrozenStream::Pending& pending = group.pending[at];
    AppendCommand({"XCLAIM", key_, group.name, consumer.name, "0", id.Text(), "TIME",
                   IntegerText(pending.delivered_ms).view(), "RETRYCOUNT",
                   IntegerText(pending.deliveries).view(), "JUSTID", "FORCE"},
                  out);
  }

  // XDEL leaves a trace that XSETID cannot take back, so the oldest placeholders are trimmed.
  void Delete(StreamId id, std::string* out) const {
    const bool oldest = stream_.size() == 0 || id < summary_.first_id;
    if (!oldest) AppendCommand({"XDEL", key_, id.Text()}, out);
  }

  void Finish(std::string* out) const {
    if (!placeholders_.empty()) {
      AppendCommand({"XTRIM", key_, "MAXLEN", std::to_string(stream_.size())}, out);
    }
    AppendCommand({"XSETID", key_, summary_.last_id.Text(), "ENTRIESADDED",
                   IntegerText(summary_.entries_added).view(), "MAXDELETEDID",
                   summary_.max_deleted_id.Text()},
                  out);
  }

  const std::string key_;
  FrozenStream& stream_;
  const FrozenStream::Summary& summary_;
  // For each group, the pending entries that have not been added yet.
  std::vector<Rest> unmatched_;
  std::deque<StreamId> placeholders_;
};

}  // namespace

void CommandWriter::Plain(const std::vector<std::string>& words) {
  AppendCommand({words.begin(), words.end()}, &out_);
}

void CommandWriter::Select(DatabaseId database) {
  if (database_ == database) return;
  AppendCommand({"SELECT", IntegerText(int64_t{database.value}).view()}, &out_);
  database_ = database;
}

void CommandWriter::Write(DatabaseId database, const Entry& entry) {
  Select(database);
  if (entry.type() == ValueType::kString) {
    AppendCommand({"SET", entry.key(), entry.value()}, &out_);
  } else if (entry.type() == ValueType::kStream) {
    const auto encoder = EncoderOf(entry, std::make_unique<FrozenStream>(StreamOf(entry)));
    while (encoder->Step(&out_)) {
    }
    return;
  } else if (entry.type() == ValueType::kPathHash) {
    std::string path;
    PathBatch batch(entry.key(), &path, &out_);
    PathHashOf(entry).ForEach([&batch](const StoredPath& stored) { batch.Visit(stored); });
  } else {
    AppendCollection(entry, &out_);
  }
  AppendExpiry(entry.key(), entry.expiry(), &out_);
}

std::unique_ptr<ValueEncoder> CommandWriter::EncoderOf(const Entry& entry,
                                                       std::unique_ptr<FrozenValue> value) {
  auto owner = std::make_unique<ValueEncoder>(std::move(value));
  ValueEncoder* const encoder = owner.get();
  const ValueType type = entry.type();
  const std::string key(entry.key());
  if (type == ValueType::kString) {
    encoder->Repeat([encoder, key, command = std::string_view("SET")](std::string* out) mutable {
      const std::string_view piece = encoder->view<FrozenString>().Next();
      if (!piece.empty()) AppendCommand({std::exchange(command, "APPEND"), key, piece}, out);
      return !piece.empty();
    });
  } else if (type == ValueType::kStream) {
    StreamCommands::Encode(std::make_shared<StreamCommands>(key, &encoder->view<FrozenStream>()),
                           encoder);
  } else if (type == ValueType::kPathHash) {
    encoder->Repeat([encoder, key, path = std::string()](std::string* out) mutable {
      PathBatch batch(key, &path, out);
      return encoder->view<FrozenPathHash>().Next(&batch);
    });
  } else {
    encoder->Repeat([encoder, type, key](std::string* out) {
      ElementBatch batch(type, key, out);
      const auto add = [&batch](const auto& element) { batch.Add(element); };
      return type == ValueType::kList ? encoder->view<FrozenList>().Next(add)
                                      : encoder->view<FrozenFields>().Next(add);
    });
  }
  encoder->Once(
      [key, expiry = entry.expiry()](std::string* out) { AppendExpiry(key, expiry, out); });
  return owner;
}

}  // namespace gossamer
