#include "core/keyspace/path_hash.h"

#include <algorithm>
#include <new>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "core/base/check.h"
#include "core/keyspace/frozen_path_hash.h"
#include "core/keyspace/relocator.h"

namespace gossamer {

// A node is one allocation: this header, its children, the first byte of each child's label, and
// its own label. A path is the labels from the root down to a node with fields.
struct PathHash::Node {
  using Children = absl::InlinedVector<Node*, 32>;

  static size_t BytesFor(size_t label_size, size_t children) {
    return sizeof(Node) + children * (sizeof(void*) + 1) + label_size;
  }
  size_t own_bytes() const { return BytesFor(label_bytes, child_count); }
  size_t room() const { return Slab::RoomFor(own_bytes()); }

  std::span<Node*> children() { return {reinterpret_cast<Node**>(this + 1), child_count}; }
  std::span<Node* const> children() const {
    return {reinterpret_cast<Node* const*>(this + 1), child_count};
  }
  const char* initials() const {
    return reinterpret_cast<const char*>(children().data() + child_count);
  }
  std::string_view label() const { return {initials() + child_count, label_bytes}; }
  // Returns the place of the child whose label begins with this byte, or would.
  size_t PlaceOf(char initial) const {
    const std::span all(initials(), child_count);
    const auto as_byte = [](char c) { return static_cast<uint8_t>(c); };
    return static_cast<size_t>(std::ranges::lower_bound(all, as_byte(initial), {}, as_byte) -
                               all.begin());
  }

  FieldTable* fields = nullptr;  // owned
  uint64_t changed = 0;
  // The totals of this node and of all below it.
  size_t paths = 0;
  size_t bytes = 0;
  uint64_t label_bytes : 48 = 0;
  uint64_t child_count : 16 = 0;
};

// The nodes that a text leads through. It matches the whole label of each but the last.
struct PathHash::Trail {
  Node& last() const { return *nodes.back(); }
  bool ends_in_label() const { return matched < above + last().label_bytes; }
  // Says whether the paths below the last node are those that begin with the text.
  bool Covers(std::string_view text) const { return !nodes.empty() && matched == text.size(); }
  FieldTable* FieldsOf(std::string_view text) const {
    return Covers(text) && !ends_in_label() ? last().fields : nullptr;
  }
  // Adds to the totals. A decrease is a sum that wraps around.
  void Add(size_t paths, size_t bytes) const {
    for (Node* node : nodes) {
      node->paths += paths;
      node->bytes += bytes;
    }
  }

  absl::InlinedVector<Node*, 32> nodes;
  // As Descend has found them: the bytes of the text that match, and those above the last node.
  size_t matched = 0;
  size_t above = 0;
};

static_assert(sizeof(PathHash) <= sizeof(FieldTable));

PathHash::~PathHash() {
  uint64_t position = 0;
  while (PathHash::FreeSome(&position, SIZE_MAX / 2)) {
  }
}

size_t PathHash::size() const { return root_ == nullptr ? 0 : root_->paths; }

size_t PathHash::memory_bytes() const {
  return kObjectBytes + (root_ == nullptr ? 0 : root_->bytes);
}

// ---- Looking ----

PathHash::Trail PathHash::Descend(std::string_view text) const {
  Trail trail;
  for (Node* node = root_; node != nullptr;) {
    trail.nodes.push_back(node);
    trail.above = trail.matched;
    const std::string_view rest = text.substr(trail.above);
    const std::string_view label = node->label();
    if (!rest.starts_with(label)) {
      trail.matched += static_cast<size_t>(std::ranges::mismatch(rest, label).in1 - rest.begin());
      break;
    }
    trail.matched += label.size();
    if (trail.matched == text.size()) break;
    const char next = text[trail.matched];
    const size_t place = node->PlaceOf(next);
    const bool found = place < node->child_count && node->initials()[place] == next;
    node = found ? node->children()[place] : nullptr;
  }
  return trail;
}

const FieldTable* PathHash::Find(std::string_view path) const {
  return Descend(path).FieldsOf(path);
}

size_t PathHash::Count(std::string_view prefix) const {
  const Trail trail = Descend(prefix);
  return trail.Covers(prefix) ? trail.last().paths : 0;
}

void PathHash::VisitPrefixes(std::string_view text,
                             absl::FunctionRef<bool(const StoredPath&)> visit) const {
  if (root_ == nullptr) return;
  const Trail trail = Descend(text);
  size_t end = trail.above + trail.last().label_bytes;
  for (const Node* node : std::views::reverse(trail.nodes)) {
    const bool stored = node->fields != nullptr && end <= trail.matched;
    if (stored && !visit({text.substr(0, end), *node->fields, node->changed})) return;
    end -= node->label_bytes;
  }
}

bool PathHash::VisitFrom(std::string_view first,
                         absl::FunctionRef<bool(const StoredPath&)> visit) const {
  // The nodes that are left to visit at one level, and the length of the path above them.
  struct Siblings {
    std::span<Node* const> nodes;
    size_t above;
  };
  if (root_ == nullptr) return true;
  const Trail trail = Descend(first);
  std::vector<Siblings> levels;
  size_t above = 0;
  for (const Node* node : std::span(trail.nodes).first(trail.nodes.size() - 1)) {
    above += node->label_bytes;
    levels.push_back({node->children().subspan(node->PlaceOf(first[above]) + 1), above});
  }
  const Node& last = trail.last();
  if (last.label() >= first.substr(above)) {
    levels.push_back({std::span(trail.nodes).last(1), above});
  } else if (!trail.ends_in_label()) {
    levels.push_back({last.children().subspan(last.PlaceOf(first[trail.matched])), trail.matched});
  }
  std::string path(first.substr(0, trail.matched));
  while (!levels.empty()) {
    Siblings& level = levels.back();
    if (level.nodes.empty()) {
      levels.pop_back();
      continue;
    }
    const Node& node = *std::exchange(level.nodes, level.nodes.subspan(1)).front();
    path.resize(level.above);
    path += node.label();
    if (node.fields != nullptr && !visit({path, *node.fields, node.changed})) return false;
    levels.push_back({node.children(), path.size()});
  }
  return true;
}

void PathHash::ForEach(absl::FunctionRef<void(const StoredPath&)> visit) const {
  VisitFrom("", [visit](const StoredPath& stored) {
    visit(stored);
    return true;
  });
}

// ---- Nodes ----

PathHash::Node* PathHash::NewNode(std::string_view label, std::span<Node* const> children) const {
  const size_t bytes = Node::BytesFor(label.size(), children.size());
  Node* const node = new (home_.slab.Allocate(bytes)) Node();
  node->label_bytes = label.size();
  node->child_count = children.size();
  node->bytes = node->room();
  char* text = reinterpret_cast<char*>(std::ranges::copy(children, node->children().data()).out);
  for (const Node* child : children) *text++ = child->label().front();
  label.copy(text, label.size());
  return node;
}

PathHash::Node* PathHash::Reshaped(const Node& old, std::string_view label,
                                   std::span<Node* const> children) const {
  Node* const node = NewNode(label, children);
  node->fields = old.fields;
  node->changed = old.changed;
  node->paths = old.paths;
  node->bytes += old.bytes - old.room();
  return node;
}

void PathHash::FreeNode(Node* node) const { home_.slab.Free(node, node->own_bytes()); }

void PathHash::Replace(Trail* trail, Node* now) {
  Node* const old = trail->nodes.back();
  trail->nodes.pop_back();
  trail->Add(now->paths - old->paths, now->bytes - old->bytes);
  if (trail->nodes.empty()) {
    root_ = now;
  } else {
    trail->last().children()[trail->last().PlaceOf(now->label().front())] = now;
  }
  trail->nodes.push_back(now);
  FreeNode(old);
}

void PathHash::Split(Trail* trail) {
  const Node& old = trail->last();
  const size_t shared = trail->matched - trail->above;
  Node* const lower = Reshaped(old, old.label().substr(shared), old.children());
  Node* const upper = NewNode(old.label().substr(0, shared), {&lower, 1});
  upper->paths = lower->paths;
  upper->bytes += lower->bytes;
  Replace(trail, upper);
}

void PathHash::AddLeaf(Trail* trail, std::string_view label) {
  const Node& old = trail->last();
  Node* const leaf = NewNode(label, {});
  Node::Children children(old.children().begin(), old.children().end());
  children.insert(children.begin() + old.PlaceOf(label.front()), leaf);
  Node* const parent = Reshaped(old, old.label(), children);
  parent->bytes += leaf->bytes;
  Replace(trail, parent);
  trail->nodes.push_back(leaf);
}

PathHash::Node* PathHash::Unlink(Trail* trail) {
  Node* const node = trail->nodes.back();
  trail->nodes.pop_back();
  if (trail->nodes.empty()) return std::exchange(root_, nullptr);
  const Node& old = trail->last();
  Node::Children children(old.children().begin(), old.children().end());
  children.erase(children.begin() + old.PlaceOf(node->label().front()));
  Node* const parent = Reshaped(old, old.label(), children);
  parent->paths -= node->paths;
  parent->bytes -= node->bytes;
  Replace(trail, parent);
  return node;
}

void PathHash::Join(Trail* trail) {
  if (trail->nodes.empty()) return;
  const Node& upper = trail->last();
  if (upper.fields != nullptr || upper.child_count != 1) return;
  Node* const lower = upper.children().front();
  Replace(trail,
          Reshaped(*lower, std::string(upper.label()).append(lower->label()), lower->children()));
  FreeNode(lower);
}

// ---- Changing ----

void PathHash::BeforeChange(std::string_view path, const Node& node) const {
  home_.ForEachView<FrozenPathHash>(
      this, [&](FrozenPathHash* view) { view->Preserve({path, *node.fields, node.changed}); });
}

void PathHash::Change(std::string_view path, absl::FunctionRef<void(FieldTable&)> change) {
  if (root_ == nullptr) root_ = NewNode(path, {});
  Trail trail = Descend(path);
  if (trail.ends_in_label()) Split(&trail);
  if (trail.matched < path.size()) AddLeaf(&trail, path.substr(trail.matched));
  Node& node = trail.last();
  const bool is_new = node.fields == nullptr;
  const size_t old_bytes = is_new ? 0 : node.fields->memory_bytes();
  if (is_new) {
    node.fields = new (&home_) FieldTable(&home_);
  } else {
    BeforeChange(path, node);
  }
  node.changed = ++changes_;
  change(*node.fields);
  trail.Add(is_new ? 1 : 0, node.fields->memory_bytes() - old_bytes);
}

std::unique_ptr<Collection> PathHash::Take(std::string_view path) {
  Trail trail = Descend(path);
  GOSSAMER_CHECK(trail.FieldsOf(path) != nullptr);
  Node& node = trail.last();
  BeforeChange(path, node);
  std::unique_ptr<Collection> fields(std::exchange(node.fields, nullptr));
  trail.Add(-size_t{1}, -fields->memory_bytes());
  if (node.child_count == 0) FreeNode(Unlink(&trail));
  Join(&trail);
  return fields;
}

std::unique_ptr<Collection> PathHash::TakeAll(std::string_view prefix) {
  Trail trail = Descend(prefix);
  GOSSAMER_CHECK(trail.Covers(prefix));
  Node* const top = Unlink(&trail);
  Join(&trail);
  std::unique_ptr<PathHash> taken(new (&home_) PathHash(&home_));
  taken->root_ = Reshaped(*top, std::string(prefix.substr(0, trail.above)).append(top->label()),
                          top->children());
  FreeNode(top);
  home_.ForEachView<FrozenPathHash>(this, [&](FrozenPathHash* view) { view->Follow(*taken); });
  return taken;
}

// ---- The whole tree ----

std::unique_ptr<Collection> PathHash::Copy() const {
  std::unique_ptr<PathHash> copy(new (&home_) PathHash(&home_));
  if (root_ == nullptr) return copy;
  copy->root_ = root_;
  copy->changes_ = changes_;
  // A copied table may take less room, so the totals are summed up again, children first.
  std::vector<Node**> links = {&copy->root_};
  for (size_t i = 0; i < links.size(); ++i) {
    Node*& node = *links[i];
    node = Reshaped(*node, node->label(), node->children());
    if (node->fields != nullptr) {
      node->fields = static_cast<FieldTable*>(node->fields->Copy().release());
    }
    for (Node*& child : node->children()) links.push_back(&child);
  }
  for (Node** link : std::views::reverse(links)) {
    Node& node = **link;
    node.bytes = node.room() + (node.fields == nullptr ? 0 : node.fields->memory_bytes());
    for (const Node* child : node.children()) node.bytes += child->bytes;
  }
  return copy;
}

// Children are freed before their parent, in which they become null. *position is that of a table.
bool PathHash::FreeSome(uint64_t* position, size_t elements) {
  absl::InlinedVector<Node**, 32> links = {&root_};
  for (size_t freed = 0; root_ != nullptr && freed < elements;) {
    Node*& node = *links.back();
    const std::span<Node*> children = node->children();
    const auto child = std::ranges::find_if(children, [](Node* one) { return one != nullptr; });
    if (child != children.end()) {
      links.push_back(&*child);
      continue;
    }
    if (node->fields != nullptr) {
      freed += *position == 0 ? node->fields->size() : elements;
      if (node->fields->FreeSome(position, elements)) return true;
      delete node->fields;
    }
    FreeNode(std::exchange(node, nullptr));
    links.pop_back();
    ++freed;
  }
  return root_ != nullptr;
}

// The position is the rank of a path, and a position in its table. A node is offered with the first
// path below it.
bool PathHash::Defragment(Position* position, size_t elements, Relocator* relocator) {
  auto& [rank, in_table] = *position;
  for (size_t done = 0; rank < size() && done < elements; ++rank) {
    Node** link = &root_;
    for (uint64_t before = rank;; ++done) {
      if (before == 0 && in_table == 0) relocator->MoveIfWanted(link, (*link)->own_bytes());
      if ((*link)->fields != nullptr && before-- == 0) break;
      for (link = (*link)->children().data(); before >= (*link)->paths; ++link) {
        before -= (*link)->paths;
      }
    }
    FieldTable*& fields = (*link)->fields;
    Position next = {in_table, 0};
    const bool more = fields->Defragment(&next, elements, relocator);
    in_table = more ? next.front() : 0;
    if (more) return true;
    fields = static_cast<FieldTable*>(fields->Relocate(relocator));
    done += fields->size();
  }
  return rank < size();
}

}  // namespace gossamer
