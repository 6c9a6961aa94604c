#include "netbox/core/filter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "api/filter/matching.hpp"
#include "base/unicode.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/range_fields.hpp"

namespace netbox {
namespace {

constexpr std::pair<std::string_view, std::vector<Interface> Filter::*> address_filters[] = {
    {"address", &Filter::addresses},
    {"prefix", &Filter::prefixes},
    {"parent", &Filter::parents},
    {"within", &Filter::within},
    {"within_include", &Filter::within_include},
    {"contains", &Filter::contains},
    {"start_address", &Filter::start_addresses},
    {"end_address", &Filter::end_addresses}};

api::Complaint add_filter(Filter& filter, Listed listed, const std::string& name,
                          const std::vector<std::string>& values) {
  // NetBox ignores an empty filter, so a script whose variable is not set would get everything.
  if (std::ranges::any_of(values, &std::string::empty))
    return fmt::format("{} must have a value. Give one, or omit the parameter", api::quoted(name));
  if (name == "q") {
    for (const std::string& value : values) {
      std::string text = base::fold_case(value);
      if (const std::size_t first = text.find_first_not_of(' '); first != std::string::npos)
        text = text.substr(first, text.find_last_not_of(' ') + 1 - first);
      if (const auto address = parse_interface(text)) filter.searched.push_back(*address);
      filter.searches.push_back(std::move(text));
    }
    return std::nullopt;
  }
  for (const auto& [known, member] : address_filters) {
    if (known != name) continue;
    for (const std::string& value : values) {
      const auto address = parse_interface(value);
      if (!address)
        return fmt::format("{} must be an address or a prefix such as 10.0.0.0/24, not {}", name,
                           api::quoted(value));
      (filter.*member).push_back(*address);
    }
    return std::nullopt;
  }
  auto condition = Condition::read(listed, name, values);
  if (!condition) return condition.error();
  filter.conditions.push_back(*std::move(condition));
  return std::nullopt;
}

// An address without a prefix length matches every length.
bool has_interface(const std::vector<Interface>& wanted, const ipam::Address& address, int length) {
  return api::any(wanted, [&](const Interface& one) {
    return one.address == address && one.length.value_or(length) == length;
  });
}

}  // namespace

std::string_view without_lookup(std::string_view parameter) {
  return parameter.substr(0, parameter.rfind(lookup_separator));
}

base::Result<Filter, http::Response> Filter::read(const api::Query& query, Listed listed) {
  std::map<std::string, std::vector<std::string>> given;
  for (const auto& [name, value] : query.pairs())
    if (!is_page_parameter(name)) given[name].push_back(value);
  Filter filter;
  for (const auto& [name, values] : given)
    if (const auto complaint = add_filter(filter, listed, name, values))
      return base::fail(api::invalid_parameter(*complaint));
  return filter;
}

void Filter::resolve(const ipam::StateMachine& state) {
  for (Condition& condition : conditions) condition.resolve(state);
}

std::span<const std::uint64_t> Filter::ids() const {
  for (const Condition& condition : conditions)
    if (const auto only = condition.only(Condition::Field::id); !only.empty()) return only;
  return {};
}

bool Filter::admits_vrf_id(ipam::VrfId id) const {
  return std::ranges::all_of(conditions, [id](const Condition& condition) {
    const auto only = condition.only(Condition::Field::vrf_id);
    return only.empty() || std::ranges::find(only, id.value()) != only.end();
  });
}

bool Filter::meets_conditions(const Compared& object) const {
  for (const Condition& condition : conditions)
    if (!condition.admits(object)) return false;
  return true;
}

bool Filter::finds_in(std::string_view text) const {
  if (text.empty()) return false;
  const std::string folded = base::fold_case(text);
  return api::any(searches,
                  [&](const std::string& one) { return folded.find(one) != std::string::npos; });
}

bool Filter::admits(const ipam::Network& network) const {
  const ipam::Prefix& own = network.prefix;
  const auto is = [&](const Interface& one) { return one.network() == own; };
  const auto lies_in = [&](const Interface& one) { return one.network().contains(own); };
  const auto lies_around = [&](const Interface& one) { return own.contains(one.network()); };
  return api::any(prefixes, is) &&
         api::any(within, [&](const Interface& one) { return lies_in(one) && !is(one); }) &&
         api::any(within_include, lies_in) && api::any(contains, lies_around) &&
         meets_conditions({.id = network.id.value(),
                           .tags = network.tags,
                           .metadata = ipam::metadata_of(network),
                           .description = network.description,
                           .status = ipam::to_string(network.status()),
                           .vrf = network.vrf,
                           .family = own.base.family,
                           .mask_length = own.length,
                           .is_pool = network.is_pool()}) &&
         (searches.empty() || finds_in(network.description) || finds_in(ipam::to_string(own)) ||
          std::ranges::any_of(searched, lies_around));
}

bool Filter::admits(const ipam::Allocation& allocation, const ipam::Network& network) const {
  const ipam::Address& own = allocation.first;
  const AddressFields fields(allocation);
  const int length = fields.prefix_length.value_or(network.prefix.length);
  const std::string dns_name = dns_name_of(allocation);
  const auto begins_address = [&](const std::string& text) {
    return fmt::format("{}/{}", ipam::to_string(own), length).starts_with(text);
  };
  return own == allocation.last && has_interface(addresses, own, length) &&
         api::any(parents, [&](const Interface& one) { return one.network().contains(own); }) &&
         meets_conditions({.id = allocation.id.value(),
                           .tags = allocation.tags,
                           .metadata = ipam::metadata_of(allocation),
                           .description = allocation.description,
                           .name = dns_name,
                           .status = fields.status ? fields.status->value : "active",
                           .address_role = fields.role ? fields.role->value : "",
                           .vrf = network.vrf,
                           .family = own.family,
                           .mask_length = length}) &&
         (api::any(searches, begins_address) || finds_in(dns_name) ||
          finds_in(allocation.description));
}

bool Filter::admits(const ipam::Reservation& range, const ipam::Network& network) const {
  const RangeFields fields(range);
  const int length = fields.prefix_length.value_or(network.prefix.length);
  const auto lies_in = [&](const Interface& one) {
    return one.network().contains(range.first) && one.network().contains(range.last);
  };
  const auto lies_around = [&](const Interface& one) {
    return range.first <= one.address && one.address <= range.last;
  };
  const auto finds = [&](const ipam::Address& end) {
    return finds_in(fmt::format("{}/{}", ipam::to_string(end), length));
  };
  return has_interface(start_addresses, range.first, length) &&
         has_interface(end_addresses, range.last, length) && api::any(parents, lies_in) &&
         api::any(contains, lies_around) &&
         meets_conditions({.id = range.id.value(),
                           .tags = range.tags,
                           .metadata = range.metadata,
                           .description = range.reason,
                           .status = fields.status ? fields.status->value : "active",
                           .vrf = network.vrf,
                           .family = range.first.family}) &&
         (searches.empty() || finds_in(range.reason) || finds(range.first) || finds(range.last));
}

bool Filter::admits(const ipam::Vrf& vrf) const {
  const std::vector<std::string> no_tags;
  const ipam::Metadata no_metadata;
  return vrf.id != ipam::vrf_default &&
         meets_conditions({.id = vrf.id.value(),
                           .tags = no_tags,
                           .metadata = no_metadata,
                           .description = vrf.description,
                           .name = vrf.name}) &&
         (searches.empty() || finds_in(vrf.name) || finds_in(vrf.description));
}

}  // namespace netbox
