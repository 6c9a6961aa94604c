#include "netbox/filter.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/ascii.hpp"
#include "netbox/tags.hpp"

namespace netbox {
namespace {

// Remembers the first value that is wrong.
struct FilterReader {
  const api::Query& query;
  api::Complaint complaint = {};

  void complain(std::string_view name, std::string_view rule, std::string_view text) {
    if (!complaint) complaint = fmt::format("{} {}, not {}", name, rule, api::quoted(text));
  }
  // To NetBox an empty one is none: a script whose variable is not set gets everything.
  std::vector<std::string> texts(std::string_view name) {
    std::vector<std::string> all = query.all(name);
    for (const std::string& text : all)
      if (text.empty() && !complaint)
        complaint = fmt::format("{} must have a value. Give one, or omit the parameter", name);
    return all;
  }
  std::vector<std::uint64_t> numbers(std::string_view name) {
    std::vector<std::uint64_t> all;
    for (const std::string& text : texts(name)) {
      if (name == "family" && text != "4" && text != "6") complain(name, "must be 4 or 6", text);
      if (name == "vrf_id" && text == "null") all.push_back(ipam::vrf_default.value());
      else if (const auto number = api::parse_whole_number(text)) all.push_back(*number);
      else complain(name, "must be a whole number", text);
    }
    return all;
  }
  std::vector<Interface> interfaces(std::string_view name) {
    std::vector<Interface> all;
    for (const std::string& text : texts(name)) {
      if (const auto one = parse_interface(text)) all.push_back(*one);
      else complain(name, "must be an address or a prefix such as 10.0.0.0/24", text);
    }
    return all;
  }
  std::vector<std::string> choices(std::string_view name, Choices known) {
    std::vector<std::string> all;
    for (const std::string& text : texts(name)) {
      if (const Choice* choice = find_choice(known, text)) all.emplace_back(choice->value);
      else complain(name, must_be_one_of(known), text);
    }
    return all;
  }
};

using api::among;
using api::any;

bool has_all(const std::vector<std::string>& wanted, const std::vector<std::string>& tags) {
  for (const std::string& slug : wanted) {
    const auto is_it = [&](const std::string& tag) { return tag == slug || slug_of(tag) == slug; };
    if (tags.empty() || !any(tags, is_it)) return false;
  }
  return true;
}

}  // namespace

base::Result<Filter, http::Response> Filter::read(const api::Query& query, Choices known_statuses) {
  FilterReader reader{query};
  Filter filter;
  filter.ids = reader.numbers("id");
  filter.vrfs = reader.numbers("vrf_id");
  filter.families = reader.numbers("family");
  filter.mask_lengths = reader.numbers("mask_length");
  filter.addresses = reader.interfaces("address");
  filter.prefixes = reader.interfaces("prefix");
  filter.parents = reader.interfaces("parent");
  filter.within = reader.interfaces("within");
  filter.within_include = reader.interfaces("within_include");
  filter.contains = reader.interfaces("contains");
  filter.statuses = reader.choices("status", known_statuses);
  filter.roles = reader.choices("role", address_roles);
  filter.tags = reader.texts("tag");
  filter.dns_names = reader.texts("dns_name");
  filter.descriptions = reader.texts("description");
  filter.names = reader.texts("name");
  filter.slugs = reader.texts("slug");
  for (const std::string& text : reader.texts("q")) {
    filter.texts.emplace_back(text);
    if (const auto address = parse_interface(text)) filter.searched.push_back(*address);
  }
  if (reader.complaint) return base::fail(api::invalid_parameter(*reader.complaint));
  return filter;
}

bool Filter::admits_vrf_id(ipam::VrfId id) const { return among(vrfs, id.value()); }

bool Filter::admits(const ipam::Network& network) const {
  const ipam::Prefix& own = network.prefix;
  const auto is = [&](const Interface& one) { return one.network() == own; };
  const auto lies_in = [&](const Interface& one) { return one.network().contains(own); };
  const auto lies_around = [&](const Interface& one) { return own.contains(one.network()); };
  return among(ids, network.id.value()) && admits_vrf_id(network.vrf) &&
         among(families, static_cast<unsigned>(own.base.family)) &&
         among(mask_lengths, static_cast<unsigned>(own.length)) && any(prefixes, is) &&
         any(within, [&](const Interface& one) { return lies_in(one) && !is(one); }) &&
         any(within_include, lies_in) && any(contains, lies_around) &&
         among(statuses, ipam::to_string(network.status())) &&
         among(descriptions, network.description) && has_all(tags, network.tags) &&
         (any(texts, [&](const api::TextMatch& text) { return text.in(network); }) ||
          (!searched.empty() && any(searched, lies_around)));
}

bool Filter::admits(const ipam::Allocation& allocation, const ipam::Network& network) const {
  const ipam::Address& own = allocation.first;
  const AddressFields fields(allocation);
  const int length = fields.prefix_length.value_or(network.prefix.length);
  const auto is = [&](const Interface& one) {
    return one.address == own && one.length.value_or(length) == length;
  };
  const auto is_called = [&](const std::string& name) {
    return base::equal_ignoring_case(api::without_root(name), allocation.hostname);
  };
  return own == allocation.last && among(ids, allocation.id.value()) &&
         admits_vrf_id(network.vrf) && among(families, static_cast<unsigned>(own.family)) &&
         among(mask_lengths, static_cast<unsigned>(length)) && any(addresses, is) &&
         any(parents, [&](const Interface& one) { return one.network().contains(own); }) &&
         any(dns_names, is_called) &&
         among(statuses, fields.status ? fields.status->value : "active") &&
         among(roles, fields.role ? fields.role->value : "") &&
         among(descriptions, allocation.description) && has_all(tags, allocation.tags) &&
         (any(texts, [&](const api::TextMatch& text) { return text.in(allocation); }) ||
          (!searched.empty() && any(searched, is)));
}

bool Filter::admits(const ipam::Vrf& vrf) const {
  return vrf.id != ipam::vrf_default && among(ids, vrf.id.value()) && among(names, vrf.name) &&
         any(texts, [&](const api::TextMatch& text) {
           return text.in(vrf.name) || text.in(vrf.description);
         });
}

bool Filter::admits_tag(const std::string& name) const {
  return among(names, name) && among(ids, tag_id(name)) &&
         (slugs.empty() || among(slugs, slug_of(name)));
}

}  // namespace netbox
