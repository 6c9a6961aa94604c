#include "cli/support/allocation_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/text.hpp"
#include "base/text.hpp"
#include "cli/common/quoted_list.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/object_facts.hpp"
#include "client/json.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/attributes.hpp"

namespace cli {

namespace {

constexpr std::string_view metadata_comma_advice =
    R"(If a value contains a comma, put the pair in double quotes: --metadata '"dns=a,b",rack=7')";

// Returns true if `item` is a further element of the list in `pair`. In an edit, a name after
// dns.aliases is a key to remove.
bool continues_list(std::string_view pair, std::string_view item, bool removes) {
  if (item.find('=') != std::string_view::npos) return false;
  if (pair.starts_with("dns.aliases=")) return !removes;
  return (pair.starts_with("dhcp.dns=") || pair.starts_with("dhcp.ntp=")) &&
         (!removes || ipam::parse_address(item));
}

// Splits the value of --metadata. Returns nullopt if a quoted pair is malformed.
std::optional<std::vector<std::string>> split_metadata(std::string_view text, bool removes) {
  auto items = split_quoted_list(text);
  if (!items) return std::nullopt;
  std::vector<std::string> pairs;
  for (std::string& pair : *items) {
    if (!pairs.empty() && continues_list(pairs.back(), pair, removes)) pairs.back() += "," + pair;
    else pairs.push_back(std::move(pair));
  }
  return pairs;
}

std::vector<std::string> edited_metadata(const Arguments& arguments) {
  return split_metadata(arguments.get("metadata").value_or(""), true)
      .value_or(std::vector<std::string>());
}

std::string option_name_of(const ipam::Attribute& attribute) {
  std::string name(attribute.name);
  std::replace(name.begin(), name.end(), '_', '-');
  return name;
}

}  // namespace

std::string address_text(const boost::json::object& allocation) {
  const std::string last = text_of(allocation, "end_ip");
  const std::string first = text_of(allocation, "ip");
  return last.empty() ? first : first + " - " + last;
}

std::string reserved_text(const boost::json::object& reservation) {
  const std::string start = text_of(reservation, "start");
  const std::string end = text_of(reservation, "end");
  return start == end ? start : fmt::format("{} - {}", start, end);
}

std::string network_with_vrf(const boost::json::object& row) {
  const std::string vrf = text_of(row, "vrf");
  return text_of(row, "network") + (vrf.empty() || vrf == "default" ? "" : " (" + vrf + ")");
}

boost::json::object member_object(const boost::json::object& parent, std::string_view key) {
  const boost::json::value* const value = parent.if_contains(key);
  return value != nullptr && value->is_object() ? value->as_object() : boost::json::object();
}

std::string host_text(const boost::json::object& allocation) {
  const std::string hostname = text_of(allocation, "hostname");
  return hostname.empty() ? text_of(allocation, "name") : hostname;
}

void put_host(Client& client, const std::string& text, boost::json::object& body) {
  const bool is_hostname = !api::check_hostname("hostname", text);
  body["hostname"] = is_hostname ? text : "";
  if (is_hostname) return;
  body["name"] = text;
  client.warn(fmt::format("'{}' is not a valid hostname, so it is stored as the display name and "
                          "gets no DNS record. A hostname has no spaces, as in reception-phone",
                          text));
}

ResponseBody post_allocations(Context& context, const std::string& path, boost::json::object body) {
  ResponseBody response = context.client.post(path, body);
  if (response || response.error().reason != "UNKNOWN_FIELD") return response;
  std::size_t erased = body.erase("adopt");
  if (boost::json::value* const operations = body.if_contains("operations"))
    for (boost::json::value& one : operations->as_array()) erased += one.as_object().erase("adopt");
  return erased > 0 ? context.client.post(path, body) : response;
}

OptionSpec subnets_option(std::string_view things) {
  return {"subnets", 0, "", fmt::format("also list the {} in all subnets of the network, sorted by "
                                        "address", things)};
}

CommandResult add_block_of_network(Context& context, const std::string& id, Query& query) {
  const auto body = context.client.get("/networks/" + id);
  if (!body) return base::fail(body.error());
  const auto network = context.client.object(*body);
  if (!network) return base::fail(network.error());
  query.emplace_back("within", text_of(*network, "cidr"));
  query.emplace_back("vrf", text_of(*network, "vrf"));
  return base::Ok{};
}

CommandResult print_own_list(Context& context, const std::string& id, const ListRequest& request,
                             ListLayout layout) {
  if (context.format != OutputFormat::table || context.arguments.has("at"))
    return print_list(context, request, layout);
  bool is_empty = true;
  layout.prepare = [&is_empty](const boost::json::object&) { is_empty = false; };
  auto printed = print_list(context, request, layout);
  if (!printed || !is_empty) return printed;
  const auto body = context.client.get("/networks/" + id);
  const boost::json::value network = client::parse_or_null(body ? *body : "");
  if (client::whole_number_of(client::member(network, "children_count")).value_or(0) > 0)
    context.io.print_note("Note: this network has subnets. Add --subnets to include them.");
  return printed;
}

std::vector<OptionSpec> with_attribute_options(std::vector<OptionSpec> options,
                                               std::string_view prefix) {
  for (const ipam::Attribute& one : ipam::attributes)
    options.push_back({option_name_of(one), 0, "TEXT", fmt::format("{}{}", prefix, one.help)});
  options.push_back({"mac", 0, "MAC",
                     fmt::format("{}MAC address, in any common notation", prefix)});
  return options;
}

bool put_attributes(const Arguments& arguments, boost::json::object& body) {
  const std::size_t size_before = body.size();
  for (const ipam::Attribute& one : ipam::attributes)
    if (const auto text = arguments.get(option_name_of(one))) body[std::string(one.name)] = *text;
  if (const auto mac = arguments.get("mac")) body["mac"] = *mac;
  return body.size() > size_before;
}

std::vector<Column> allocation_columns() {
  return {
      {.title = "ID", .text = field("id")},
      {.title = "IP", .text = address_text, .shown = Shown::table_only},
      {.title = "IP", .text = field("ip"), .shown = Shown::csv_only},
      {.title = "End IP", .text = field("end_ip"), .shown = Shown::csv_only},
      network_id_column(),
      {.title = "Hostname", .text = host_text, .shown = Shown::table_only, .shrinks = true},
      {.title = "Hostname", .text = field("hostname"), .shown = Shown::csv_only, .shrinks = true},
      {.title = "Status", .text = field("status")},
      {.title = "Expires", .text = field("expires_at"), .hidden_if_empty = true},
      {.title = "Description",
       .text = field("description"),
       .shrinks = true,
       .hidden_if_empty = true},
      {.title = "Tags", .text = field("tags"), .shown = Shown::csv_only},
      {.title = "Allocated", .text = field("allocated_at"), .shown = Shown::csv_only},
      {.title = "Released", .text = field("released_at"), .shown = Shown::csv_only},
      {.title = "Name", .text = field("name"), .shown = Shown::csv_only},
  };
}

CommandResult print_allocation(Context& context, const std::string& answer,
                               std::string_view message) {
  if (context.format == OutputFormat::json) {
    print_json(context.io, answer);
    return base::Ok{};
  }
  auto allocation = context.client.object(answer);
  if (!allocation) return base::fail(allocation.error());
  if (context.format == OutputFormat::csv) {
    print_rows(context, allocation_columns(), {*allocation});
    return base::Ok{};
  }
  if (is_for_terminal(context)) {
    print_card(context, detailed_host_card(context, *allocation), message);
    return base::Ok{};
  }
  if (!message.empty()) context.io.out << message << '\n';
  const bool block = !text_of(*allocation, "end_ip").empty();
  print_field(context.io, block ? "IP range" : "IP", address_text(*allocation));
  for (const auto& [title, key] :
       {std::pair{"ID", "id"}, {"Network", "network_id"}, {"Hostname", "hostname"},
        {"Name", "name"}, {"Description", "description"}, {"Comments", "comments"},
        {"Tags", "tags"}, {"Owner", "owner"}, {"MAC", "mac"},
        {"Metadata", "metadata"}, {"Status", "status"}, {"Allocated", "allocated_at"},
        {"Expires", "expires_at"}, {"Released", "released_at"}, {"Fence", "fence"}})
    print_field(context.io, title, text_of(*allocation, key));
  for (const ipam::Attribute& one : ipam::attributes)  // The list above has the older ones.
    if (one.since > 2)
      print_field(context.io, std::string(one.label), text_of(*allocation, one.name));
  return base::Ok{};
}

CommandResult check_network_option(const Arguments& arguments) {
  if (arguments.get("network-id") == "")
    return base::fail(usage("--network-id must not be empty"));
  return base::Ok{};
}

CommandResult check_numbers(const Arguments& arguments,
                            std::initializer_list<const char*> options) {
  for (const char* option : options) {
    const auto text = arguments.get(option);
    if (!text) continue;
    const auto number = std::string_view(option) == "ttl"
                            ? parse_number("--ttl (seconds)", *text, 1, number_max)
                            : parse_number(fmt::format("--{}", option), *text, 1, number_max);
    if (!number) return base::fail(usage(number.error()));
  }
  return base::Ok{};
}

boost::json::array json_list(const std::string& items) {
  boost::json::array list;
  for (const std::string& item : split_list(items)) list.emplace_back(item);
  return list;
}

OptionSpec metadata_option(std::string_view purpose) {
  return {"metadata", 0, "KEY=VALUE,...", fmt::format("{}. {}", purpose, metadata_comma_advice)};
}

base::Result<boost::json::value, CommandError> read_metadata(const std::string& pairs,
                                                             bool removes) {
  if (removes && pairs.empty()) return boost::json::value(nullptr);
  const auto malformed = [](const std::string& text) {
    return usage(fmt::format("--metadata must be KEY=VALUE,..., not '{}'. {}", text,
                             metadata_comma_advice));
  };
  const auto items = split_metadata(pairs, removes);
  if (!items) return base::fail(malformed(pairs));
  boost::json::object metadata;
  const auto is_address = [](const std::string& text) {
    return static_cast<bool>(ipam::parse_address(text.substr(0, text.find('/'))));
  };
  bool follows_address = false;
  for (const std::string& pair : *items) {
    const std::size_t equals = pair.find('=');
    const std::string key = pair.substr(0, equals);
    // In dns=10.0.0.53,10.0.0.54, the second address is not a key to remove.
    const bool may_remove = removes && !(follows_address && is_address(key));
    if (key.empty() || (equals == std::string::npos && !may_remove))
      return base::fail(malformed(pair));
    follows_address = equals != std::string::npos && is_address(pair.substr(equals + 1));
    if (equals == std::string::npos)
      metadata[key] = nullptr;
    else
      metadata[key] = pair.substr(equals + 1);
  }
  return boost::json::value(std::move(metadata));
}

void warn_of_cut_values(Context& context) {
  bool follows_value = false;
  for (const std::string& item : edited_metadata(context.arguments)) {
    if (item.find('=') != std::string::npos)
      follows_value = true;
    else if (follows_value)
      context.client.warn(fmt::format("'{}' was read as a metadata key to remove. {}",
                                      printable(item), metadata_comma_advice));
  }
}

void warn_of_missing_keys(Context& context, const std::string& path) {
  std::vector<std::string> keys = edited_metadata(context.arguments);
  std::erase_if(keys, [](const std::string& item) { return item.find('=') != std::string::npos; });
  if (keys.empty()) return;
  const auto body = context.client.get(path);
  if (!body) return;  // The edit reports the error.
  const boost::json::value object = client::parse_or_null(*body);
  for (const std::string& key : keys)
    if (client::member(client::member(object, "metadata"), key).is_null())
      context.client.warn(fmt::format("there was no metadata key '{}' to remove. {}",
                                      printable(key), metadata_comma_advice));
}

}  // namespace cli
