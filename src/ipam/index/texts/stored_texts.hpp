// The strings of one packed allocation, as views of its bytes. Finding them takes a fraction of the
// time that unpacking does. This code does no I/O.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace ipam {

// The text index leaves out a larger allocation, so that indexing a block remains one short step.
inline constexpr std::size_t indexed_bytes_max = 2048;

enum class TextPlace : std::uint8_t { hostname, description, tag, attribute, metadata, other };

struct StoredText {
  TextPlace place = TextPlace::other;
  std::string_view key;  // This is the metadata key or the name of the attribute.
  std::string_view value;
};

class StoredTexts {
 public:
  std::span<const StoredText> all() const { return {texts_.data(), count_}; }

 private:
  friend class PackedAllocation;

  std::array<StoredText, 64> texts_;
  std::size_t count_ = 0;
};

}  // namespace ipam
