// One block of the text index (text_index.hpp): the allocations in a range of ids, and summaries
// that tell which of them may match. A summary is built when a read first needs it. A write only
// marks its row, and the next read adds that row again. This code does no I/O.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/index/packed_allocation.hpp"
#include "ipam/index/texts/signatures.hpp"

namespace ipam {

class AddressPlan;

// The strings of an allocation come from the allocation itself or from its observation.
enum class TextSource : std::uint8_t { own, observed };

// Reads the strings of allocations. Each result is valid until the next call.
class TextReader {
 public:
  explicit TextReader(const AddressPlan& plan) : plan_(plan) {}

  // Returns nullopt if the index does not cover these strings, so that anything may match.
  std::optional<std::span<const StoredText>> read(PackedAllocation host, TextSource source);
  // Returns the address, or the first and the last one with a space between them.
  std::string_view addresses(PackedAllocation host);

  // The work of a step so far. Reading one allocation counts as 1.
  std::size_t work = 0;

 private:
  const AddressPlan& plan_;
  PackedAllocation host_;  // `own_` has the strings of this allocation.
  StoredTexts own_;
  std::string observed_hostname_;
  std::string observed_mac_;
  std::array<StoredText, 2> observed_;
  std::array<char, 2 * address_bytes_max + 1> addresses_ = {};
};

// Selects the metadata values whose number lies in a range.
struct NumberSearch {
  std::string key;
  std::string scale;  // Searches with the same key and scale must have the same `number_of`.
  std::function<std::optional<double>(std::string_view)> number_of;
  double first = 0;
  double last = 0;
};

// A test whose results the blocks remember. It may depend only on the allocation itself.
struct HostTest {
  std::uint64_t id = 0;  // Tests with the same id must have the same results.
  std::function<bool(PackedAllocation, TextReader&)> passes;
};

class TextBlock {
 public:
  static constexpr std::uint64_t id_distance_max = UINT16_MAX;

  // REQUIRES: there are at most block_rows_max hosts, in id order and within id_distance_max.
  TextBlock(std::uint64_t begin, std::uint64_t end, std::span<const PackedAllocation> hosts);

  // The block covers the ids from begin() up to, but not including, end().
  std::uint64_t begin() const { return begin_; }
  std::uint64_t end() const { return end_; }
  std::size_t size() const { return hosts_.size(); }
  std::uint64_t id(std::size_t row) const { return first_id_ + offsets_[row]; }
  // Returns the first row whose id is not lower, or size().
  std::size_t row_from(std::uint64_t id) const;
  // The handle is empty if the allocation has ended.
  PackedAllocation host(std::size_t row) const { return hosts_[row]; }
  std::span<const NetworkId> networks() const { return networks_; }
  // Calls `take` for the active hosts among the rows, from `from` on, until it returns false.
  void visit(const Rows& rows, std::size_t from,
             const std::function<bool(std::size_t row)>& take) const;

  // These return the rows that may match.
  Rows find(const Needle& needle, TextSource source, TextReader& reader);
  Rows find(const NumberSearch& search, TextReader& reader);
  // Returns exactly the rows of the active hosts that pass.
  Rows find(const HostTest& test, TextReader& reader);

  // Notes a write. `host` is empty after a removal. Returns false if the block must be rebuilt.
  bool replace(AllocationId id, PackedAllocation host);
  void note_observation(AllocationId id);
  void forget_observations() { observed_.outdated = Rows::all(); }

 private:
  struct Summary {
    Rows outdated = Rows::all();
    Rows uncovered;  // These rows may match anything.
  };
  struct Texts : Summary {
    std::optional<Signatures> signatures;
    std::size_t added_rows = 0;
  };
  struct Numbers : Summary {
    std::string key;
    std::string scale;
    std::vector<float> values;  // A row without a number has NaN.
  };
  struct Results {
    std::uint64_t test_id = 0;
    Rows outdated = Rows::all();
    Rows passed = {};
  };

  std::size_t bytes_per_row(TextSource source, TextReader& reader) const;

  std::uint64_t begin_;
  std::uint64_t end_;
  std::uint64_t first_id_;
  std::vector<PackedAllocation> hosts_;
  std::vector<std::uint16_t> offsets_;
  std::vector<NetworkId> networks_;
  std::size_t removals_ = 0;
  bool was_searched_ = false;
  Texts own_;
  Texts observed_;
  std::vector<Numbers> numbers_;  // The oldest comes first.
  std::vector<Results> results_;  // The oldest comes first.
};

}  // namespace ipam
