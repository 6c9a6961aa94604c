// Estimates the memory that the strings of a record take. The size limit of a transaction is
// checked against this estimate. Every node must therefore compute the same result, and the formula
// must not change. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "base/boxed.hpp"
#include "base/fields.hpp"
#include "ipam/model/attributes.hpp"

namespace ipam {

class TextBytes {
 public:
  // Returns the estimated total size of the strings in the record's fields().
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
