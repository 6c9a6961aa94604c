#include "api/filter/condition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "api/core/steps/step_work.hpp"
#include "api/core/text.hpp"
#include "api/filter/folded_search.hpp"
#include "base/assert.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/field_values.hpp"

namespace api {
namespace {

// The work of one comparison, apart from the bytes that it reads.
constexpr std::size_t comparison_work = 16;

// Compares two strings without regard to ASCII case. `wanted` must already be in lower case.
bool compare_lowered(std::string_view own, Comparison comparison, std::string_view wanted) {
  const auto is_same = [](char one, char other) { return base::lower_case(one) == other; };
  if (own.size() < wanted.size()) return false;
  if (comparison == Comparison::starts_folded) own = own.substr(0, wanted.size());
  if (comparison == Comparison::ends_folded) own.remove_prefix(own.size() - wanted.size());
  return std::ranges::equal(own, wanted, is_same);
}

// Compares two strings without regard to Unicode case. If `own` is ASCII, which is the common case,
// it is compared without making a copy.
bool compare_folded(std::string_view own, Comparison comparison, std::string_view wanted) {
  const auto is_ascii = [](char c) { return (c & 0x80) == 0; };
  if (std::ranges::all_of(own, is_ascii)) return compare_lowered(own, comparison, wanted);
  count_work(own.size() * decoded_byte_work);
  return compare_lowered(base::fold_case(own), comparison, wanted);
}

bool compare_texts(std::string_view own, Comparison comparison, std::string_view wanted) {
  switch (comparison) {
    case Comparison::equal: return own == wanted;
    case Comparison::starts: return own.starts_with(wanted);
    case Comparison::contains_folded: return has_folded(own, wanted);
    case Comparison::equal_folded:
    case Comparison::starts_folded:
    case Comparison::ends_folded: return compare_folded(own, comparison, wanted);
    case Comparison::same_host:
      return compare_folded(without_root(own), Comparison::equal_folded, wanted);
    case Comparison::same_mac:
      return own == wanted || (!own.empty() && ipam::parse_mac(own) == wanted);
    case Comparison::same_vid:
      if (own.starts_with('0') && ipam::parse_vid(own))
        own.remove_prefix(own.find_first_not_of('0'));
      return own == wanted;
    default: UNREACHABLE();
  }
}

bool compare_numbers(std::uint64_t own, Comparison comparison, std::uint64_t wanted) {
  switch (comparison) {
    case Comparison::equal: return own == wanted;
    case Comparison::less: return own < wanted;
    case Comparison::at_most: return own <= wanted;
    case Comparison::greater: return own > wanted;
    case Comparison::at_least: return own >= wanted;
    case Comparison::is_empty: return wanted == 0;
    default: UNREACHABLE();
  }
}

// Each overload compares one alternative of FieldValue.

bool compare_own(Nothing, Comparison, const FilterValue&) { return false; }

bool compare_own(Quantity own, Comparison, const FilterValue& wanted) {
  const auto* const range = std::get_if<NumberRange>(&wanted);
  return range != nullptr && range->first <= own.number && own.number <= range->last;
}

bool compare_own(std::string_view own, Comparison comparison, const FilterValue& wanted) {
  count_work(own.size());
  if (std::holds_alternative<NumberRange>(wanted)) {
    const auto decimal = parse_filter_decimal(own);
    return decimal && compare_own(Quantity{*decimal}, comparison, wanted);
  }
  if (const auto* const range = std::get_if<RankRange>(&wanted)) {
    const auto rank = rank_in_field(*range->field, own);
    return rank && range->first <= *rank && *rank <= range->last;
  }
  if (const auto* const text = std::get_if<std::string>(&wanted))
    return compare_texts(own, comparison, *text);
  if (const auto* const pattern = std::get_if<TextPattern>(&wanted))
    return pattern->matches(comparison == Comparison::host_pattern ? without_root(own) : own);
  const auto* const number = std::get_if<std::uint64_t>(&wanted);
  if (number == nullptr) return false;
  if (comparison == Comparison::is_empty) return own.empty() == (*number != 0);
  const auto parsed = base::parse_integer<std::uint64_t>(own);
  return parsed && compare_numbers(*parsed, comparison, *number);
}

bool compare_own(std::uint64_t own, Comparison comparison, const FilterValue& wanted) {
  if (std::holds_alternative<NumberRange>(wanted))
    return compare_own(Quantity{static_cast<double>(own)}, comparison, wanted);
  if (const auto* const number = std::get_if<std::uint64_t>(&wanted))
    return compare_numbers(own, comparison, *number);
  const auto* const text = std::get_if<std::string>(&wanted);
  const fmt::format_int digits(own);
  return text != nullptr && compare_texts({digits.data(), digits.size()}, comparison, *text);
}

// Compares a range of addresses with a prefix. No separate check of the family is needed, because
// addresses are ordered by family first.
bool compare_own(const AddressSpan& own, Comparison comparison, const FilterValue& wanted) {
  const auto* const block = std::get_if<WantedAddresses>(&wanted);
  ASSERT(block != nullptr);
  const ipam::Address& first = block->first;
  const auto is_same = [&] { return own.first == first && own.last == block->last; };
  const auto is_within = [&] { return first <= own.first && own.last <= block->last; };
  switch (comparison) {
    case Comparison::equal:
      return is_same() && block->prefix_length.value_or(own.prefix_length) == own.prefix_length;
    case Comparison::within: return is_within();
    case Comparison::strictly_within: return is_within() && !is_same();
    case Comparison::covers: return own.first <= first && block->last <= own.last;
    case Comparison::overlaps: return own.first <= block->last && first <= own.last;
    default: UNREACHABLE();
  }
}

bool compare_own(const VlanLink& own, Comparison comparison, const FilterValue& wanted) {
  if (comparison == Comparison::is_empty) return compare_own(own.vid, comparison, wanted);
  const auto* const place = std::get_if<ipam::VlanPlace>(&wanted);
  return place != nullptr && place->vid == own.vid && place->group == own.group;
}

bool compare_own(const EitherText& own, Comparison comparison, const FilterValue& wanted) {
  return compare_own(own.one, comparison, wanted) || compare_own(own.other, comparison, wanted);
}

bool compare_own(std::span<const std::string> own, Comparison comparison,
                 const FilterValue& wanted) {
  const auto matches = [&](std::string_view one) { return compare_own(one, comparison, wanted); };
  return own.empty() ? matches({}) : std::ranges::any_of(own, matches);
}

}  // namespace

WantedAddresses::WantedAddresses(const ipam::Address& from, const ipam::Address& to)
    : prefix(cover_of(from, to)), first(from), last(to), is_range(true) {
  ASSERT(from.family == to.family && from <= to);
}

std::optional<double> parse_filter_decimal(std::string_view text) {
  if (text.ends_with('%')) text.remove_suffix(1);
  if (text.empty()) return std::nullopt;
  double number = 0;
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, number, std::chars_format::fixed);
  if (read.ec != std::errc() || read.ptr != end || !std::isfinite(number)) return std::nullopt;
  return number;
}

std::optional<std::int64_t> rank_in_field(const ipam::CustomField& field, std::string_view value) {
  if (value.empty() || field.type == ipam::FieldType::text) return std::nullopt;
  std::optional<std::string> normal = ipam::normalized_value(field, value);
  if (!normal || normal->empty()) return std::nullopt;
  if (field.type == ipam::FieldType::boolean) return *normal == "true" ? 1 : 0;
  if (field.type == ipam::FieldType::choice)
    return std::ranges::find(field.choices, *normal) - field.choices.begin();
  if (field.type == ipam::FieldType::date) std::erase(*normal, '-');
  return base::parse_integer<std::int64_t>(*normal);
}

bool compare(const FieldValue& own, Comparison comparison, const FilterValue& wanted) {
  ASSERT(!std::holds_alternative<VrfName>(wanted) &&
         !std::holds_alternative<ipam::VlanId>(wanted) &&
         !std::holds_alternative<LabelReference>(wanted));
  count_work(comparison_work);
  return std::visit([&](const auto& value) { return compare_own(value, comparison, wanted); }, own);
}

bool Condition::admits(const Subject& subject) const {
  for (const Condition& other : alternatives)
    if (other.admits(subject) != other.is_negated) return !is_negated;
  if ((kinds & bit_of_kind(subject.kind())) == 0) return is_negated;
  if (field != nullptr) return admits_value(field(subject, key));
  const auto holds = [&](const FilterValue& one) { return std::get<Predicate>(one)(subject); };
  return std::ranges::any_of(any_of, holds) != is_negated;
}

bool Condition::admits_value(const FieldValue& own) const {
  const auto matches = [&](const FilterValue& one) { return compare(own, comparison, one); };
  return std::ranges::any_of(any_of, matches) != is_negated;
}

}  // namespace api
