// Gives each distinct value a number, so that a state of the cluster is a few numbers that are
// cheap to copy and compare. References to the values stay valid.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace search {

using Number = std::uint32_t;

template <class Value>
class Numbering {
 public:
  // Of several values with the same fingerprint, the first one is kept.
  Number add(std::string fingerprint, Value value) {
    const auto [found, is_new] = numbers_.try_emplace(std::move(fingerprint), values_.size());
    if (is_new) values_.push_back(std::move(value));
    return found->second;
  }
  std::optional<Number> find(const std::string& fingerprint) const {
    const auto found = numbers_.find(fingerprint);
    return found == numbers_.end() ? std::nullopt : std::optional(found->second);
  }
  const Value& operator[](Number number) const { return values_[number]; }

 private:
  std::deque<Value> values_;
  std::unordered_map<std::string, Number> numbers_;
};

// Numbers lists of numbers, such as the messages on a link. The empty list has the number 0.
class Lists {
 public:
  const std::vector<Number>& operator[](Number list) const { return lists_[list].items; }
  Number without_first(Number list) const { return lists_[list].without_first; }
  Number with_last(Number list, Number item) {
    const std::uint64_t key = std::uint64_t{list} << 32 | item;
    if (const auto found = longer_.find(key); found != longer_.end()) return found->second;
    List longer{lists_[list].items, list == 0 ? 0 : with_last(without_first(list), item)};
    longer.items.push_back(item);
    lists_.push_back(std::move(longer));
    return longer_[key] = lists_.size() - 1;
  }

 private:
  struct List {
    std::vector<Number> items;
    Number without_first = 0;
  };
  std::deque<List> lists_ = {List{{}, 0}};
  std::unordered_map<std::uint64_t, Number> longer_;
};

}  // namespace search
