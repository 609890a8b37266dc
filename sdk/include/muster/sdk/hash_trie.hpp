// A persistent hash set: a copy costs O(1) and shares its nodes with the original, and a change
// copies only the O(log n) nodes on its path. Different copies may be used on different threads.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

namespace muster::sdk {

// The caller supplies the hashes, whose high bits must be well distributed. Values may share a
// hash. Branches are not merged again, so their number follows the largest size that the set had.
template <class Value>
class HashTrie {
 public:
  // Returns the first value with this hash that satisfies `matches`, or null. The pointer is valid
  // until this copy is changed or destroyed.
  template <class Matches>
  const Value* find(std::uint64_t hash, Matches matches) const {
    const Node* node = root_.get();
    for (unsigned depth = 0; node != nullptr && node->is_branch; ++depth) {
      node = static_cast<const Branch*>(node)->children[child_of(hash, depth)].get();
    }
    if (node == nullptr) return nullptr;
    for (const Entry& entry : static_cast<const Leaf*>(node)->entries) {
      if (entry.hash == hash && matches(entry.value)) return &entry.value;
    }
    return nullptr;
  }

  void insert(std::uint64_t hash, const Value& value) {
    root_ = edited(root_.get(), hash, 0, [&](Entries& leaf) { leaf.push_back({hash, value}); });
  }

  void erase(std::uint64_t hash, const Value& value) {
    root_ = edited(root_.get(), hash, 0, [&](Entries& leaf) {
      std::erase_if(leaf, [&](const Entry& entry) { return entry.value == value; });
    });
  }

  // Calls visit(const Value&) for every value, in no particular order.
  template <class Visit>
  void for_each(const Visit& visit) const {
    walk(root_.get(), visit);
  }

 private:
  static constexpr unsigned bits_per_level = 6;
  static constexpr unsigned max_depth = 64 / bits_per_level;
  static constexpr std::size_t fanout = std::size_t{1} << bits_per_level;
  static constexpr std::size_t max_leaf_size = 8;  // except at max_depth

  struct Entry {
    std::uint64_t hash;
    Value value;
  };
  using Entries = std::vector<Entry>;
  struct Node {
    bool is_branch;
  };
  using NodePtr = std::shared_ptr<const Node>;
  struct Leaf : Node {
    Entries entries;
  };
  struct Branch : Node {
    std::array<NodePtr, fanout> children;
  };

  static std::size_t child_of(std::uint64_t hash, unsigned depth) {
    return (hash << (depth * bits_per_level)) >> (64 - bits_per_level);
  }

  static NodePtr make_node(Entries entries, unsigned depth) {
    if (entries.empty()) return nullptr;
    if (entries.size() <= max_leaf_size || depth == max_depth) {
      return std::make_shared<Leaf>(Leaf{{false}, std::move(entries)});
    }
    std::array<Entries, fanout> parts;
    for (Entry& entry : entries) {
      Entries& part = parts[child_of(entry.hash, depth)];
      part.push_back(std::move(entry));
    }
    auto branch = std::make_shared<Branch>(Branch{{true}, {}});
    for (std::size_t i = 0; i < fanout; ++i) {
      branch->children[i] = make_node(std::move(parts[i]), depth + 1);
    }
    return branch;
  }

  // Returns a copy of `node` in which `edit` has changed the leaf for `hash`.
  template <class Edit>
  static NodePtr edited(const Node* node, std::uint64_t hash, unsigned depth, const Edit& edit) {
    if (node != nullptr && node->is_branch) {
      auto branch = std::make_shared<Branch>(*static_cast<const Branch*>(node));
      NodePtr& child = branch->children[child_of(hash, depth)];
      child = edited(child.get(), hash, depth + 1, edit);
      return branch;
    }
    Entries entries;
    if (node != nullptr) entries = static_cast<const Leaf*>(node)->entries;
    edit(entries);
    return make_node(std::move(entries), depth);
  }

  template <class Visit>
  static void walk(const Node* node, const Visit& visit) {
    if (node == nullptr) return;
    if (node->is_branch) {
      for (const NodePtr& child : static_cast<const Branch*>(node)->children) {
        walk(child.get(), visit);
      }
    } else {
      for (const Entry& entry : static_cast<const Leaf*>(node)->entries) visit(entry.value);
    }
  }

  NodePtr root_;
};

}  // namespace muster::sdk
