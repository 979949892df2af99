#include "core/persistence/command_writer.h"

#include <array>
#include <charconv>
#include <set>

#include "core/base/integer_text.h"
#include "core/keyspace/stream.h"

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

// Returns the ids that are pending although their entries are gone.
std::set<StreamId> PendingAndGone(const Stream& stream) {
  std::set<StreamId> gone;
  for (const auto& [name, group] : stream.groups.by_name()) {
    for (const auto& [id, pending] : group.pending) {
      if (id != StreamId{} && id <= stream.last_id && !stream.entries.Find(id)) gone.insert(id);
    }
  }
  return gone;
}

}  // namespace

void CommandWriter::AppendCommand(const std::vector<std::string_view>& words) {
  const auto append_number = [this](char kind, size_t number) {
    out_.push_back(kind);
    out_.append(IntegerText(static_cast<int64_t>(number)).view());
    out_.append("\r\n");
  };
  append_number('*', words.size());
  for (const std::string_view word : words) {
    append_number('$', word.size());
    out_.append(word);
    out_.append("\r\n");
  }
}

void CommandWriter::AppendCollection(const Entry& entry) {
  const ValueType type = entry.type();
  std::vector<std::string> elements;
  const auto flush = [&] {
    std::vector<std::string_view> words = {CommandFor(type), entry.key()};
    words.insert(words.end(), elements.begin(), elements.end());
    AppendCommand(words);
    elements.clear();
  };
  const size_t most = kMaxElements * (type == ValueType::kList || type == ValueType::kSet ? 1 : 2);
  const Collection& collection = *CollectionOf(entry);
  if (type == ValueType::kList) {
    static_cast<const ElementList&>(collection).VisitFrom(0, [&](std::string_view element) {
      elements.emplace_back(element);
      if (elements.size() == most) flush();
      return true;
    });
  } else {
    static_cast<const FieldTable&>(collection).ForEach([&](const Field& field) {
      if (field.expiry.exists()) {
        return AppendCommand({"HSETEX", entry.key(), "PXAT",
                              IntegerText(field.expiry.unix_ms).view(), "FIELDS", "1",
                              field.name.view(), field.value.view()});
      }
      if (type == ValueType::kSortedSet) elements.push_back(ShortestText(field.score));
      elements.emplace_back(field.name.view());
      if (type == ValueType::kHash) elements.emplace_back(field.value.view());
      if (elements.size() == most) flush();
    });
  }
  if (!elements.empty()) flush();
}

// Only an entry that is there can be claimed, and only an entry makes a stream. So placeholders
// stand in for those that are gone until the groups are made.
void CommandWriter::AppendStream(std::string_view key, const Stream& stream) {
  std::set<StreamId> gone = PendingAndGone(stream);
  if (stream.entries.size() == 0) gone.insert({0, 1});
  auto next = gone.begin();
  const auto add_placeholders = [&](StreamId until) {
    for (; next != gone.end() && *next <= until; ++next) {
      AppendCommand({"XADD", key, next->Text(), "", ""});
    }
  };
  stream.entries.ForEach([&](const StreamEntry& entry) {
    add_placeholders(entry.id);
    std::vector<std::string> words = {"XADD", std::string(key), entry.id.Text()};
    entry.ForEachText([&words](std::string_view text) { words.emplace_back(text); });
    AppendCommand({words.begin(), words.end()});
  });
  add_placeholders(StreamId::Max());
  AppendGroups(key, stream);
  // XDEL leaves a trace that XSETID cannot take back, so the oldest ones are trimmed.
  for (const StreamId id : gone) {
    const bool oldest = stream.entries.size() == 0 || id < stream.entries.first_id();
    if (!oldest) AppendCommand({"XDEL", key, id.Text()});
  }
  if (!gone.empty()) AppendCommand({"XTRIM", key, "MAXLEN", std::to_string(stream.entries.size())});
  AppendCommand({"XSETID", key, stream.last_id.Text(), "ENTRIESADDED",
                 IntegerText(stream.entries_added).view(), "MAXDELETEDID",
                 stream.max_deleted_id.Text()});
}

void CommandWriter::AppendGroups(std::string_view key, const Stream& stream) {
  for (const auto& [name, group] : stream.groups.by_name()) {
    AppendCommand({"XGROUP", "CREATE", key, name, group.position.last_id.Text(), "ENTRIESREAD",
                   IntegerText(group.position.entries_read.value_or(-1)).view()});
    for (const auto& consumer : group.consumers) {
      AppendCommand({"XGROUP", "CREATECONSUMER", key, name, consumer.first});
    }
    for (const auto& [id, pending] : group.pending) {
      AppendCommand({"XCLAIM", key, name, pending.owner->name, "0", id.Text(), "TIME",
                     IntegerText(pending.delivered_ms).view(), "RETRYCOUNT",
                     IntegerText(pending.deliveries).view(), "JUSTID", "FORCE"});
    }
  }
}

void CommandWriter::Select(DatabaseId database) {
  if (database_ == database) return;
  AppendCommand({"SELECT", IntegerText(int64_t{database.value}).view()});
  database_ = database;
}

void CommandWriter::Write(DatabaseId database, const Entry& entry) {
  Select(database);
  if (entry.type() == ValueType::kString) {
    AppendCommand({"SET", entry.key(), entry.value()});
  } else if (entry.type() == ValueType::kStream) {
    AppendStream(entry.key(), StreamOf(entry));
  } else {
    AppendCollection(entry);
  }
  if (!entry.expires()) return;
  AppendCommand({"PEXPIREAT", entry.key(), IntegerText(entry.expiry().unix_ms).view()});
}

}  // namespace gossamer
