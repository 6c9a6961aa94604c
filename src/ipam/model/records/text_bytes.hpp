// Estimates the memory that the strings of a record take. The limits on a transaction use the
// result, so it must be the same on every node, and the formula must not change. This code does no
// I/O.
#pragma once

#include <string>
#include <vector>

#include "base/boxed.hpp"
#include "base/fields.hpp"
#include "ipam/model/attributes.hpp"

namespace ipam {

class TextBytes {
 public:
  // Adds up the strings among the fields() of the record.
  static std::size_t of(const auto& record) {
    TextBytes texts;
    texts.add(record);
    return texts.sum_;
  }

 private:
  static constexpr std::size_t bytes_per_text = 32;

  template <class T>
  void add(const T& value) {
    if constexpr (base::HasFields<T>)
      T::fields(value, [this](const auto&... field) { (this->add(field), ...); });
  }
  void add(const std::string& text) { sum_ += text.size(); }
  void add(const std::vector<std::string>& texts) {
    for (const std::string& text : texts) sum_ += bytes_per_text + text.size();
  }
  void add(const Metadata& metadata) {
    for (const auto& [key, value] : metadata)
      sum_ += 2 * bytes_per_text + key.size() + value.size();
  }
  template <class T>
  void add(const base::Boxed<T>& value) {
    if (value) add(*value);
  }
  template <class T>
  void add(const base::Since<T>& field) {
    add(field.value);
  }

  std::size_t sum_ = 0;
};

}  // namespace ipam
