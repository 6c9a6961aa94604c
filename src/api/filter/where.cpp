#include "api/filter/where.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <set>

#include "api/core/field_parsers.hpp"
#include "api/filter/filter_names.hpp"
#include "api/filter/filter_syntax.hpp"

namespace api {
namespace {

constexpr std::size_t where_values_max = 64;  // the same limit as for a query string

constexpr std::string_view selector_filters[] = {
    "site", "tenant", "role",   "vlan",   "vlan_group", metadata_filter,
    "tag",  "vrf",    "within", "family", "status",     "description",   filter_parameter};

void add_where_value(Fields& fields, const std::string& name, const boost::json::value& value,
                     Query::Pairs& pairs) {
  if (value.is_int64() || value.is_uint64())
    pairs.emplace_back(name, boost::json::serialize(value));
  else if (value.is_string() && !value.get_string().empty())
    pairs.emplace_back(name, std::string(value.get_string()));
  else
    fields.complain(Problem::invalid_field,
                    fmt::format("the filter {} needs a value, which must be nonempty text or a "
                                "whole number",
                                quoted(name)));
}

// Adds one filter to the selector. Fails if the filter is invalid.
std::expected<void, std::string> add_to_selector(const std::string& name, const std::string& value,
                                                 ipam::NetworkSelector& selector) {
  if (name == "tag") {
    selector.tags.push_back(value);
  } else if (name == "vrf") {
    selector.vrf = parse_vrf(value);
  } else if (name == "description") {
    selector.description = value;
  } else if (name == "status") {
    selector.status = ipam::parse_network_status(value);
    if (!selector.status)
      return std::unexpected(
          fmt::format("status must be {}, not {}", ipam::network_status_names, quoted(value)));
  } else if (name == "family" && value != "4" && value != "6") {
    return std::unexpected("family must be 4 or 6, not " + quoted(value));
  } else if (name == "family" || name == "within") {
    if (selector.within) return std::unexpected("the filters family and within cannot be combined");
    const std::string_view all = value == "4" ? "0.0.0.0/0" : "::/0";
    const auto prefix = parse_cidr(name == "family" ? all : std::string_view(value));
    if (!prefix) return std::unexpected(prefix.error());
    selector.within = *prefix;
  } else if (!selector.metadata.emplace(metadata_key_of(name).value_or(name), value).second) {
    return std::unexpected(fmt::format("the filter {} is given twice", quoted(name)));
  }
  return {};
}

// Returns the terms of a `filter`, and complains if it is invalid or a value was left out.
FilterTerms read_where_terms(Fields& fields, const std::string& text) {
  auto terms = split_filter(text);
  if (!terms) {
    fields.complain(Problem::invalid_field, terms.error());
    return {};
  }
  for (const FilterTerm& term : *terms)
    if (term.value.empty() && !term.is_quoted)
      fields.complain(Problem::invalid_field,
                      fmt::format("the filter {} needs a value. Write \"\" for an empty one",
                                  api::quoted(term.key)));
  return with_spoken_terms(*terms);
}

// Reads `where` and converts the terms of its `filter` to names and values. The state machine
// chooses the network, and its selector can only test for equality.
Query::Pairs read_selector_pairs(Fields& fields) {
  Query::Pairs pairs;
  for (const auto& [name, text] : read_where(fields, selector_filters)) {
    if (name != filter_parameter) {
      pairs.emplace_back(name, text);
      continue;
    }
    const FilterTerms terms = read_where_terms(fields, text);
    bool is_usable = !terms.empty();
    for (const FilterTerm& term : terms) {
      pairs.emplace_back(filter_name_of_term(term.key), term.value);
      is_usable = is_usable && term.operation == "=" && !term.value.empty() &&
                  is_among(pairs.back().first, selector_filters);
    }
    if (!is_usable)
      fields.complain(Problem::invalid_field,
                      fmt::format("the filter {} cannot choose a network. Use only KEY=VALUE, with "
                                  "a key such as site, vlan, tag or within", api::quoted(text)));
  }
  return pairs;
}

}  // namespace

Query::Pairs read_where(Fields& fields, std::span<const std::string_view> known) {
  Query::Pairs pairs;
  const boost::json::object* const where = fields.object("where");
  if (where == nullptr) return pairs;
  for (const auto& member : *where) {
    const std::string name(member.key().data(), member.key().size());
    if (!is_among(name, known))
      fields.complain(Problem::invalid_field,
                      fmt::format("the filter {} cannot be used here; known filters: {}",
                                  quoted(name), fmt::join(known, ", ")));
    const boost::json::array* const values = member.value().if_array();
    if (values == nullptr || values->empty())
      add_where_value(fields, name, member.value(), pairs);
    else
      for (const boost::json::value& value : *values) add_where_value(fields, name, value, pairs);
    if (fields.problem()) return {};
  }
  for (const auto& [name, text] : pairs)
    if (name == filter_parameter) read_where_terms(fields, text);
  if (pairs.empty() || pairs.size() > where_values_max)
    fields.complain(Problem::invalid_field,
                    fmt::format("where must have 1 to {} filter values, not {}", where_values_max,
                                pairs.size()));
  return pairs;
}

base::Boxed<ipam::NetworkSelector> read_network_selector(Fields& fields) {
  if (!fields.has("where")) return {};
  ipam::NetworkSelector selector;
  std::set<std::string> seen;
  for (const auto& [name, value] : read_selector_pairs(fields)) {
    if (name != "tag" && !seen.insert(name).second)
      fields.complain(Problem::invalid_field,
                      fmt::format("the filter {} can have only one value when it chooses a network",
                                  quoted(name)));
    if (auto checked = add_to_selector(name, value, selector); !checked)
      fields.complain(Problem::invalid_field, checked.error());
  }
  return selector;
}

}  // namespace api
