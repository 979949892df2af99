#include "core/commands/types/group_delivery.h"

namespace gossamer {

GroupDelivery::GroupDelivery(Call& call, StreamKey* key, std::string_view group,
                             std::string_view consumer)
    : call_(call),
      key_(*key),
      changes_before_(call.changes),
      group_name_(group),
      stream_(key->ChangeQuietly()),
      group_(*stream_.groups.Find(group)),
      consumer_(stream_.groups.AddConsumer(&group_, consumer, call.now_ms())),
      consumer_is_new_(consumer_ != nullptr) {
  call.data.log.BeginTransaction();
  if (consumer_is_new_) {
    key->Note(KeyEventKind::kStream, "xgroup-createconsumer");
    Changed(call);
  } else {
    consumer_ = &group_.consumers.find(consumer)->second;
    consumer_->seen_ms = call.now_ms();
  }
}

GroupDelivery::~GroupDelivery() {
  if (consumer_is_new_) {
    LogAs(call_, {"XGROUP", "CREATECONSUMER", key_.name(), group_name_, consumer_->name});
  }
  if (moved_) {
    LogAs(call_, {"XGROUP", "SETID", key_.name(), group_name_, group_.position.last_id.Text(),
                  "ENTRIESREAD", IntegerText(group_.position.entries_read.value_or(-1)).view()});
    Changed(call_);
  }
  call_.data.log.EndTransaction();
  if (call_.changes != changes_before_) key_.Change();
}

void GroupDelivery::MoveTo(const GroupPosition& position) {
  group_.position = position;
  moved_ = true;
}

void GroupDelivery::Claim(StreamId id, int64_t delivered_ms, int64_t deliveries) {
  consumer_->active_ms = call_.now_ms();
  Assign(id, delivered_ms, deliveries);
}

void GroupDelivery::Repeat(StreamId id) {
  Assign(id, call_.now_ms(), SaturatingIncrement(group_.pending.find(id)->second.deliveries));
}

void GroupDelivery::Assign(StreamId id, int64_t delivered_ms, int64_t deliveries) {
  stream_.groups.Assign(&group_, id, {consumer_, delivered_ms, deliveries});
  Changed(call_);
  LogAs(call_, {"XCLAIM", key_.name(), group_name_, consumer_->name, "0", id.Text(), "TIME",
                IntegerText(delivered_ms).view(), "RETRYCOUNT", IntegerText(deliveries).view(),
                "FORCE", "JUSTID", "LASTID", group_.position.last_id.Text()});
  consumer_is_new_ = false;
}

void GroupDelivery::Drop(StreamId id) {
  if (!stream_.groups.Acknowledge(&group_, id)) return;
  Changed(call_);
  LogAs(call_, {"XACK", key_.name(), group_name_, id.Text()});
}

}  // namespace gossamer
