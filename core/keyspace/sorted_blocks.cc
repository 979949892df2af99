#include "core/keyspace/sorted_blocks.h"

#include <iterator>
#include <utility>

namespace gossamer {
namespace {

// Returns a predicate that holds for the members before this one.
auto BeforeMember(const Entry& member) {
  return [&member, score = SortedBlocks::ScoreOf(member)](const Entry& one) {
    return SortedBlocks::ComesBefore(SortedBlocks::ScoreOf(one), one.key(), score, member.key());
  };
}

template <class T>
auto IteratorAt(std::vector<T>* items, size_t at) {
  return items->begin() + static_cast<ptrdiff_t>(at);
}

// Moves the items from position `at` on to the end of *to.
template <class T>
void MoveTail(std::vector<T>* from, size_t at, std::vector<T>* to) {
  to->insert(to->end(), std::make_move_iterator(IteratorAt(from, at)),
             std::make_move_iterator(from->end()));
  from->erase(IteratorAt(from, at), from->end());
  from->shrink_to_fit();
}

}  // namespace

void SortedBlocks::Node::UpdateLast() {
  last = size == 0 ? nullptr : leaf() ? members.back() : children.back().last;
}

SortedBlocks::Node SortedBlocks::Node::Split() {
  Node rest;
  MoveTail(&members, (members.size() + 1) / 2, &rest.members);
  MoveTail(&children, children.size() / 2, &rest.children);
  rest.size = rest.members.size();
  for (const Node& child : rest.children) rest.size += child.size;
  size -= rest.size;
  UpdateLast();
  rest.UpdateLast();
  return rest;
}

void SortedBlocks::Node::Insert(const Entry* member) {
  if (leaf()) {
    members.insert(IteratorAt(&members, PlaceFor(BeforeMember(*member))), member);
  } else {
    const size_t at = ChildFor(BeforeMember(*member));
    children[at].Insert(member);
    if (children[at].load() >= kMaxLoad) {
      Node rest = children[at].Split();
      children.insert(IteratorAt(&children, at + 1), std::move(rest));
    }
  }
  ++size;
  UpdateLast();
}

void SortedBlocks::Node::Erase(const Entry& member) {
  if (leaf()) {
    members.erase(IteratorAt(&members, PlaceFor(BeforeMember(member))));
    if (members.size() < members.capacity() / 4) members.shrink_to_fit();
  } else {
    const size_t at = ChildFor(BeforeMember(member));
    children[at].Erase(member);
    children[at].size == 0 ? void(children.erase(IteratorAt(&children, at))) : MergeSmall(at);
  }
  --size;
  UpdateLast();
}

void SortedBlocks::Node::MergeSmall(size_t child) {
  if (children.size() == 1) return;
  const size_t first = std::min(child, children.size() - 2);
  Node& left = children[first];
  Node& right = children[first + 1];
  if (left.load() + right.load() > kMaxLoad / 2) return;
  MoveTail(&right.members, 0, &left.members);
  MoveTail(&right.children, 0, &left.children);
  left.size += right.size;
  left.last = right.last;
  children.erase(IteratorAt(&children, first + 1));
}

void SortedBlocks::Node::DropLastLeaf() {
  if (leaf()) {
    *this = Node();
    return;
  }
  size -= children.back().size;
  children.back().DropLastLeaf();
  size += children.back().size;
  if (children.back().size == 0) children.pop_back();
}

const SortedBlocks::Node& SortedBlocks::LeafOf(size_t* position) const {
  const Node* node = &root_;
  while (!node->leaf()) {
    if (*position < node->size / 2) {
      node = node->children.data();
      for (; *position >= node->size; ++node) *position -= node->size;
    } else {
      size_t from_end = node->size - *position;
      for (node = &node->children.back(); from_end > node->size; --node) from_end -= node->size;
      *position = node->size - from_end;
    }
  }
  return *node;
}

const Entry& SortedBlocks::at(size_t position) const {
  const Node& leaf = LeafOf(&position);
  return *leaf.members[position];
}

void SortedBlocks::Node::Assign(std::span<const Entry* const> all, size_t per_child) {
  size = all.size();
  if (per_child == 0) {
    members.assign(all.begin(), all.end());
  } else {
    children.resize((size + per_child - 1) / per_child);
    const size_t below = per_child == kAssignedLoad ? 0 : per_child / (kAssignedLoad / kChildLoad);
    for (size_t i = 0; i < children.size(); ++i) {
      const size_t count = all.size() / (children.size() - i);
      children[i].Assign(all.first(count), below);
      all = all.subspan(count);
    }
  }
  UpdateLast();
}

void SortedBlocks::Assign(std::span<const Entry* const> members) {
  size_t per_child = 0;
  for (size_t room = kAssignedLoad; room < members.size(); room *= kAssignedLoad / kChildLoad)
    per_child = room;
  root_ = Node();
  root_.Assign(members, per_child);
}

void SortedBlocks::Add(const Entry* member) {
  root_.Insert(member);
  if (root_.load() < kMaxLoad) return;
  Node first = std::exchange(root_, {});
  root_.size = first.size;
  Node second = first.Split();
  root_.children.push_back(std::move(first));
  root_.children.push_back(std::move(second));
  root_.UpdateLast();
}

void SortedBlocks::Remove(const Entry& member) {
  root_.Erase(member);
  while (root_.children.size() == 1) {
    Node only = std::move(root_.children[0]);
    root_ = std::move(only);
  }
}

void SortedBlocks::ClearSome(size_t members) {
  const size_t left = root_.size - std::min(root_.size, members);
  while (root_.size > left) root_.DropLastLeaf();
}

}  // namespace gossamer
