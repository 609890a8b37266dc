// The members of a group and their targets, by member id. Either may exist without the other. Both
// read like ordered maps, but they share one allocation and one copy of the id. A change
// invalidates iterators, but no references to other ids. [shard]
#pragma once

#include <base/hash_index.hpp>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace muster::groups {

template <class Member, class Target>
class Roster {
  struct Node {
    explicit Node(std::string_view id)
        : entry(std::piecewise_construct, std::tuple(id), std::tuple()) {}
    bool has_member = false;
    bool has_target = false;
    std::pair<const std::string, Member> entry;
    Target target{};
  };
  using Nodes = std::vector<Node*>;

  struct MemberPart {
    using Value = std::pair<const std::string, Member>;
    static bool is_in(const Node& node) { return node.has_member; }
    static const Value& value(const Node& node) { return node.entry; }
    static const Value* pointer(const Node& node) { return &node.entry; }
  };
  struct TargetPart {
    struct Value {
      const std::string& first;
      const Target& second;
      const Value* operator->() const { return this; }
    };
    static bool is_in(const Node& node) { return node.has_target; }
    static Value value(const Node& node) { return {node.entry.first, node.target}; }
    static Value pointer(const Node& node) { return value(node); }
  };

  template <class Part>
  class Iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using difference_type = std::ptrdiff_t;
    using value_type = typename Part::Value;
    using Place = typename Nodes::const_iterator;

    Iterator() = default;
    Iterator(Place at, Place end) : at_(at), end_(end) {
      while (at_ != end_ && !Part::is_in(**at_)) ++at_;
    }
    decltype(auto) operator*() const { return Part::value(**at_); }
    auto operator->() const { return Part::pointer(**at_); }
    Iterator& operator++() { return *this = {at_ + 1, end_}; }
    Iterator operator++(int) { return std::exchange(*this, {at_ + 1, end_}); }
    bool operator==(const Iterator& other) const { return at_ == other.at_; }

   private:
    Place at_;
    Place end_;
  };

  template <class Part>
  class View {
   public:
    using value_type = typename Part::Value;

    explicit View(const Roster& roster) : roster_(roster) {}
    View(const View&) = delete;
    View& operator=(const View&) = delete;

    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] Iterator<Part> begin() const { return from(roster_.nodes_.begin()); }
    [[nodiscard]] Iterator<Part> end() const { return from(roster_.nodes_.end()); }
    [[nodiscard]] Iterator<Part> lower_bound(std::string_view id) const {
      return from(roster_.place_of(id));
    }
    [[nodiscard]] Iterator<Part> find(std::string_view id) const {
      return contains(id) ? lower_bound(id) : end();
    }
    [[nodiscard]] bool contains(std::string_view id) const {
      const Node* node = roster_.find(id);
      return node != nullptr && Part::is_in(*node);
    }

   private:
    friend Roster;
    [[nodiscard]] Iterator<Part> from(typename Nodes::const_iterator at) const {
      return {at, roster_.nodes_.end()};
    }

    const Roster& roster_;
    std::size_t size_ = 0;
  };

 public:
  using Members = View<MemberPart>;
  using Targets = View<TargetPart>;

  Roster() = default;
  Roster(const Roster&) = delete;
  Roster& operator=(const Roster&) = delete;
  ~Roster() {
    for (const Node* node : nodes_) delete node;
  }

  [[nodiscard]] const Members& members() const { return members_; }
  [[nodiscard]] const Targets& targets() const { return targets_; }

  [[nodiscard]] Member* find_member(std::string_view id) const {
    Node* node = find(id);
    return node != nullptr && node->has_member ? &node->entry.second : nullptr;
  }
  [[nodiscard]] const Target& target_of(std::string_view id) const {
    static const Target none;
    const Node* node = find(id);
    return node == nullptr ? none : node->target;
  }

  // Adds the member if it is new.
  Member& member(std::string_view id) {
    Node& node = find_or_add(id);
    if (!std::exchange(node.has_member, true)) ++members_.size_;
    return node.entry.second;
  }
  void put_target(std::string_view id, Target target) {
    Node& node = find_or_add(id);
    if (!std::exchange(node.has_target, true)) ++targets_.size_;
    node.target = std::move(target);
  }
  void drop_member(std::string_view id) {
    Node* node = find(id);
    if (node == nullptr || !std::exchange(node->has_member, false)) return;
    --members_.size_;
    if (!node->has_target) return erase(node);
    node->entry.second = Member();
  }
  void drop_target(std::string_view id) {
    Node* node = find(id);
    if (node == nullptr || !std::exchange(node->has_target, false)) return;
    --targets_.size_;
    if (!node->has_member) return erase(node);
    node->target = Target();
  }

 private:
  [[nodiscard]] Node* find(std::string_view id) const {
    return index_.find(base::hash_of(id),
                       [id](const Node* node) { return node->entry.first == id; });
  }
  [[nodiscard]] typename Nodes::const_iterator place_of(std::string_view id) const {
    return std::ranges::partition_point(nodes_,
                                        [id](const auto& node) { return node->entry.first < id; });
  }
  Node& find_or_add(std::string_view id) {
    if (Node* node = find(id)) return *node;
    auto owner = std::make_unique<Node>(id);
    nodes_.insert(place_of(id), owner.get());
    Node& added = *owner.release();
    index_.insert(base::hash_of(id), &added);
    return added;
  }
  void erase(Node* node) {
    index_.erase(base::hash_of(node->entry.first), node);
    nodes_.erase(place_of(node->entry.first));
    delete node;
  }

  Nodes nodes_;  // owned, by ascending id; plain pointers let an insertion be one memmove
  base::HashIndex<Node*> index_;
  Members members_{*this};
  Targets targets_{*this};
};

}  // namespace muster::groups
