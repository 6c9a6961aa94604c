// A 64-bit digest of records in a fixed order, equal on every machine. It finds nodes that have
// come apart; it is no protection against somebody who wants two states to look alike. Pure.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string_view>
#include <type_traits>

#include "ipam/model/change.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/outcome_summary.hpp"

namespace ipam {

class Digest {
 public:
  // Goes on from the value of an earlier one.
  explicit Digest(std::uint64_t value = 0) : value_(value) {}

  void add(std::uint64_t word) {  // one step of splitmix64 over the sum so far
    std::uint64_t z = (value_ ^ word) + 0x9e3779b97f4a7c15;
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
    z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
    value_ = z ^ (z >> 31);
  }

  void add(std::string_view text) {
    add(text.size());
    const char* at = text.data();
    const char* const end = at + text.size();
    for (; end - at >= 8; at += 8) add(word_at(at));
    if (at == end) return;
    std::uint64_t rest = 0;
    for (; at != end; ++at) rest = rest << 8 | static_cast<unsigned char>(*at);
    add(rest);
  }

  // A number, an enum, an id, a text, or all fields() of a struct (base/fields.hpp).
  template <class T>
  void add(const T& value) {
    if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
      add(static_cast<std::uint64_t>(value));
    } else if constexpr (std::is_convertible_v<T, std::string_view>) {
      add(std::string_view(value));
    } else {
      std::uint64_t place = 0;
      T::fields(value, [&](const auto&... field) { (add_at(++place, field), ...); });
    }
  }

  template <class Tag>
  void add(const base::Strong<Tag>& id) {
    add(id.value());
  }

  template <class T>
  void add(const std::vector<T>& values) {
    add(values.size());
    for (const T& value : values) add(value);
  }

  void add(const std::optional<TimeMs>& time) {
    add(std::uint64_t{time.has_value()});
    add(static_cast<std::uint64_t>(time.value_or(0)));
  }

  void add(const std::optional<Address>& address) {
    add(std::uint64_t{address.has_value()});
    if (address) add(*address);
  }

  void add(const std::optional<Prefix>& prefix) {
    add(std::uint64_t{prefix.has_value()});
    if (prefix) add(*prefix);
  }

  template <class T>
  void add(const base::Boxed<T>& value) {
    if (value) add(*value);
  }

  void add(const Address& address) {
    add(static_cast<std::uint64_t>(address.family));
    add(static_cast<std::uint64_t>(address.value));
    add(static_cast<std::uint64_t>(address.value >> 64));
  }

  void add(const Prefix& prefix) {
    add(prefix.base);
    add(static_cast<std::uint64_t>(prefix.length));
  }

  void add(const base::Sha256& hash) {
    add(std::string_view(reinterpret_cast<const char*>(hash.data()), hash.size()));
  }

  void add(const Metadata& metadata) {
    add(metadata.size());
    for (const auto& [key, value] : metadata) {
      add(std::string_view(key));
      add(std::string_view(value));
    }
  }

  void add(const KeyRecord& key) {
    add(key.revision);
    add(key.fingerprint);
    add(key.owner);
    add(key.request_hash);
    add(key.retention_seconds);
    add(key.deadline);
    const std::string_view summary = outcome_summary(key.outcome);
    add(summary.empty() ? std::string_view(key.outcome) : summary);
  }

  void add(const Change& change) {
    add(change.index());
    std::visit([this](const auto& one) { add(one); }, change);
  }

  std::uint64_t value() const { return value_; }

 private:
  void add_at(std::uint64_t, const auto& field) { add(field); }
  // What came later counts only where it is no default: the digest is that of programs which do not
  // know it, as long as nobody uses it. Its place tells it from its neighbours.
  template <class T>
  void add_at(std::uint64_t place, const base::Since<T>& field) {
    if (field.value == std::remove_const_t<T>()) return;
    add(place);
    add(field.value);
  }

  // Reads eight bytes as a big-endian number.
  static std::uint64_t word_at(const char* at) {
    static_assert(std::endian::native == std::endian::little);
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    return __builtin_bswap64(word);
  }

  std::uint64_t value_;
};

}  // namespace ipam
