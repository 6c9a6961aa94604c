#include "ipam/index/texts/text_block.hpp"

#include <algorithm>
#include <bit>
#include <limits>
#include <utility>

#include "base/assert.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace ipam {
namespace {

constexpr std::size_t signed_rows_min = 128;  // Signatures would take too much memory for fewer.
constexpr std::size_t number_summaries_max = 4;  // Each takes four bytes for each row.
constexpr std::size_t remembered_tests_max = 64;  // Each takes two bits for each row.
constexpr std::size_t sampled_row_distance = 7;
constexpr std::size_t prefetched_rows = 8;
constexpr std::size_t text_bytes_per_work = 256;
constexpr std::size_t observation_work = 4;
constexpr std::size_t signing_work = 3;

// Rounding keeps the order of numbers, so a number in a range remains in the rounded range.
float rounded_to_float(double number) {
  constexpr double highest = std::numeric_limits<float>::max();
  return static_cast<float>(std::clamp(number, -highest, highest));
}

// Old data can have MAC addresses in any notation, whereas filters look for the standard one.
void sign_text(Signatures& signatures, std::size_t row, const StoredText& text) {
  signatures.add(row, text);
  if (text.key != mac_key) return;
  bool is_standard = text.value.size() == std::string_view("00:00:00:00:00:00").size();
  for (std::size_t at = 2; is_standard && at < text.value.size(); at += 3)
    is_standard = text.value[at] == ':';
  if (is_standard) return;
  if (const auto mac = parse_mac(text.value)) signatures.add(row, {text.place, text.key, *mac});
}

}  // namespace

std::optional<std::span<const StoredText>> TextReader::read(PackedAllocation host,
                                                            TextSource source) {
  if (source == TextSource::own) {
    if (host != host_) host_ = host.read_texts(own_) ? host : PackedAllocation();
    ++work;
    if (!host_) return std::nullopt;
    const std::span<const StoredText> texts = own_.all();
    if (!texts.empty()) {
      const std::string_view last = texts.back().value;
      work += (static_cast<std::size_t>(last.data() - host.data()) + last.size()) /
              text_bytes_per_work;
    }
    return texts;
  }
  work += observation_work;
  const VrfId vrf = plan_.network(host.network_id())->network.vrf;
  const PackedObservation packed =
      plan_.observations().first_in(vrf, host.first(), host.last().value);
  if (!packed) return std::span<const StoredText>();
  // Any address of a range can provide its observation.
  if (host.first() != host.last()) return std::nullopt;
  Observation seen = packed.unpacked(vrf);
  observed_hostname_ = std::move(seen.hostname);
  observed_mac_ = seen.mac != 0 ? mac_text(seen.mac) : "";
  observed_[0].value = observed_hostname_;
  observed_[1].value = observed_mac_;
  return observed_;
}

std::string_view TextReader::addresses(PackedAllocation host) {
  const Address first = host.first();
  const Address last = host.last();
  char* end = write(addresses_.data(), first);
  if (first.value != last.value) {
    *end = ' ';
    end = write(end + 1, last);
  }
  return {addresses_.data(), end};
}

TextBlock::TextBlock(std::uint64_t begin, std::uint64_t end,
                     std::span<const PackedAllocation> hosts)
    : begin_(begin),
      end_(end),
      first_id_(hosts.empty() ? begin : hosts.front().id().value()),
      hosts_(hosts.begin(), hosts.end()) {
  ASSERT(hosts.size() <= block_rows_max);
  offsets_.reserve(hosts.size());
  for (const PackedAllocation host : hosts) {
    const std::uint64_t offset = host.id().value() - first_id_;
    ASSERT(offset <= id_distance_max);
    offsets_.push_back(static_cast<std::uint16_t>(offset));
    const NetworkId network = host.network_id();
    if (networks_.empty() || networks_.back() != network) networks_.push_back(network);
  }
  std::sort(networks_.begin(), networks_.end());
  networks_.erase(std::unique(networks_.begin(), networks_.end()), networks_.end());
  networks_.shrink_to_fit();
}

std::size_t TextBlock::row_from(std::uint64_t id) const {
  if (id <= first_id_) return 0;
  return static_cast<std::size_t>(
      std::lower_bound(offsets_.begin(), offsets_.end(), id - first_id_) - offsets_.begin());
}

void TextBlock::visit(const Rows& rows, std::size_t from,
                      const std::function<bool(std::size_t)>& take) const {
  // Each host is likely to miss the processor's caches, so the next few are requested early.
  std::size_t ahead = rows.next(from);
  std::size_t lead = 0;
  for (std::size_t row = ahead; row < size(); row = rows.next(row + 1), --lead) {
    for (; lead < prefetched_rows && ahead < size(); ahead = rows.next(ahead + 1), ++lead)
      if (const char* const bytes = hosts_[ahead].data()) {
        __builtin_prefetch(bytes);
        __builtin_prefetch(bytes + 64);
        __builtin_prefetch(bytes + 128);
      }
    if (hosts_[row] && !take(row)) return;
  }
}

std::size_t TextBlock::bytes_per_row(TextSource source, TextReader& reader) const {
  std::size_t bytes = 0;
  for (std::size_t row = 0; row < size(); row += sampled_row_distance) {
    const auto texts = hosts_[row] ? reader.read(hosts_[row], source) : std::nullopt;
    if (!texts) continue;
    for (const StoredText& text : *texts) bytes += text.value.size();
    if (source == TextSource::own) bytes += reader.addresses(hosts_[row]).size();
  }
  return bytes * sampled_row_distance / size();
}

Rows TextBlock::find(const Needle& needle, TextSource source, TextReader& reader) {
  if (needle.is_empty() || size() < signed_rows_min) return Rows::all();
  // Signing a host takes longer than a simple filter without the index would. Every other block
  // therefore waits for its second search, so that two searches share the work.
  const bool is_first = !std::exchange(was_searched_, true);
  if (is_first && std::popcount(first_id_ / block_rows_max) % 2 == 1) return Rows::all();
  Texts& summary = source == TextSource::own ? own_ : observed_;
  // The bits of earlier values stay set, so many edits call for new signatures.
  if (summary.added_rows > size() + size() / 2) summary = Texts();
  if (!summary.signatures)
    summary.signatures.emplace(size(), bytes_per_row(source, reader), first_id_);
  Signatures& signatures = *summary.signatures;
  visit(std::exchange(summary.outdated, {}), 0, [&](std::size_t row) {
    ++summary.added_rows;
    reader.work += signing_work;
    if (const auto texts = reader.read(hosts_[row], source))
      for (const StoredText& text : *texts) sign_text(signatures, row, text);
    else
      summary.uncovered.add(row);
    if (source == TextSource::own)
      signatures.add(row, {TextPlace::other, {}, reader.addresses(hosts_[row])});
    return true;
  });
  Rows rows = signatures.find(needle);
  rows |= summary.uncovered;
  return rows;
}

Rows TextBlock::find(const NumberSearch& search, TextReader& reader) {
  auto summary = std::ranges::find_if(numbers_, [&search](const Numbers& one) {
    return one.key == search.key && one.scale == search.scale;
  });
  if (summary == numbers_.end()) {
    if (numbers_.size() == number_summaries_max) numbers_.erase(numbers_.begin());
    summary = numbers_.insert(numbers_.end(),
                              Numbers{{}, search.key, search.scale, std::vector<float>(size())});
  }
  float* const values = summary->values.data();
  visit(std::exchange(summary->outdated, {}), 0, [&](std::size_t row) {
    ++reader.work;
    values[row] = std::numeric_limits<float>::quiet_NaN();
    const auto texts = reader.read(hosts_[row], TextSource::own);
    if (!texts) summary->uncovered.add(row);
    for (const StoredText& text : texts.value_or(std::span<const StoredText>()))
      if (text.place == TextPlace::metadata && text.key == search.key)
        if (const auto number = search.number_of(text.value))
          values[row] = rounded_to_float(*number);
    return true;
  });
  const float first = rounded_to_float(search.first);
  const float last = rounded_to_float(search.last);
  Rows rows = summary->uncovered;
  // One test for both bounds is easy to predict, whereas each of them alone may not be.
  for (std::size_t row = 0, count = size(); row < count; ++row)
    if (static_cast<int>(first <= values[row]) + static_cast<int>(values[row] <= last) == 2)
      rows.add(row);
  return rows;
}

Rows TextBlock::find(const HostTest& test, TextReader& reader) {
  auto results = std::ranges::find(results_, test.id, &Results::test_id);
  if (results == results_.end()) {
    if (results_.size() == remembered_tests_max) results_.erase(results_.begin());
    results = results_.insert(results_.end(), Results{test.id});
  }
  visit(std::exchange(results->outdated, {}), 0, [&](std::size_t row) {
    if (test.passes(hosts_[row], reader)) results->passed.add(row);
    return true;
  });
  return results->passed;
}

bool TextBlock::replace(AllocationId id, PackedAllocation host) {
  const std::size_t row = row_from(id.value());
  if (row == size() || this->id(row) != id.value()) return false;
  hosts_[row] = host;
  for (Results& results : results_) {
    results.passed.remove(row);
    results.outdated.add(row);
  }
  if (!host) return ++removals_ <= size() / 2;
  const auto place = std::lower_bound(networks_.begin(), networks_.end(), host.network_id());
  if (place == networks_.end() || *place != host.network_id())
    networks_.insert(place, host.network_id());
  own_.outdated.add(row);
  observed_.outdated.add(row);
  for (Numbers& summary : numbers_) summary.outdated.add(row);
  return true;
}

void TextBlock::note_observation(AllocationId id) { observed_.outdated.add(row_from(id.value())); }

}  // namespace ipam
