// `ipam adopt` allocates observed addresses with their MAC addresses and hostnames. The API has no
// route for this, so the command reads the observations and sends ordinary allocations.
#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "cli/commands/observation_commands.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/records.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace cli {
namespace {

// One transaction holds up each node while it is applied, so it has the size of an import's batch.
constexpr std::size_t adoptions_per_transaction = 2000;

using Adoptions = std::span<const boost::json::value>;

CommandResult check_adopt(const Arguments& arguments) {
  const std::string& target = arguments.positional(0);
  const bool is_address = ipam::parse_address(target).has_value();
  if (!arguments.has("all") && !is_address)
    return base::fail(usage(fmt::format("'{}' is not an IP address; to adopt every unknown host of "
                                        "a network, add --all", target)));
  if (arguments.has("all") && (is_address || target.empty()))
    return base::fail(usage("--all requires a network, such as 10.0.0.0/24 or net-1"));
  if (arguments.has("all") && arguments.has("hostname"))
    return base::fail(usage("--hostname cannot be combined with --all"));
  return base::Ok{};
}

boost::json::object member_object(const boost::json::object& parent, std::string_view key) {
  const boost::json::value* const value = parent.if_contains(key);
  return value != nullptr && value->is_object() ? value->as_object() : boost::json::object();
}

boost::json::object adoption_of(const boost::json::object& seen, const std::string& network_id,
                                const Arguments& arguments) {
  boost::json::object body;
  body["network_id"] = network_id;
  for (const char* key : {"ip", "mac", "hostname"})
    if (const std::string text = text_of(seen, key); !text.empty()) body[key] = text;
  if (const auto host = arguments.get("hostname")) put_host(*host, body);
  if (const auto text = arguments.get("description")) body["description"] = *text;
  if (const auto tags = arguments.get("tags")) body["tags"] = json_list(*tags);
  return body;
}

std::vector<Column> adoption_columns() {
  return {{"IP", field("ip")},
          {"MAC", field("mac")},
          {"Hostname", host_text, Shown::always, true},
          {"ID", field("id")}};
}

bool is_in_dhcp_pool(const boost::json::object& address) {
  const std::vector<std::string> tags =
      split_list(text_of(member_object(address, "reservation"), "tags"));
  return std::ranges::count(tags, transfer::dhcp::dhcp_tag) > 0 &&
         text_of(member_object(address, "network"), "gateway") != text_of(address, "ip");
}

CommandResult adopt_one(Context& context) {
  const Arguments& arguments = context.arguments;
  const std::string& ip = arguments.positional(0);
  Query query = {{"limit", "1"}};
  if (const auto vrf = arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  const auto found = context.client.get("/addresses/" + ip, query);
  if (!found) return base::fail(found.error());
  const auto address = context.client.object(*found);
  if (!address) return base::fail(address.error());
  if (const auto holder = member_object(*address, "allocation"); !holder.empty())
    return base::fail(failed(fmt::format(
        "{0} is already allocated as {1}; to change it, use `ipam allocation edit {1}`", ip,
        printable(text_of(holder, "id")))));
  const std::string network_id = text_of(member_object(*address, "network"), "id");
  if (network_id.empty())
    return base::fail(failed(fmt::format(
        "no network contains {}; create one with `ipam network add`, or check --vrf", ip)));
  const boost::json::object seen = member_object(*address, "observation");
  if (text_of(seen, "last_seen").empty())
    return base::fail(failed(fmt::format("{0} has not been seen, so it was not adopted; scan its "
                                         "network first, or use `ipam allocate {1} --ip {0}`",
                                         ip, printable(network_id))));
  boost::json::object body = adoption_of(seen, network_id, arguments);
  if (is_in_dhcp_pool(*address)) body["override"] = boost::json::array{"reservation"};
  if (arguments.has("dry-run")) body["dry_run"] = true;
  const auto created = context.client.post("/allocations", body);
  if (!created && created.error().message.find("--force") != std::string::npos)
    return base::fail(failed(fmt::format("{} (`ipam allocate {} --ip {} --force`)",
                                         created.error().message, printable(network_id), ip)));
  if (created && text_of(seen, "status") == "conflict")
    context.io.err << printable(fmt::format("Warning: {} also used {}. Check both hosts.",
                                            text_of(seen, "other_mac"), ip)) << '\n';
  return print_record(context, created, {"host", adoption_columns()}, "Host adopted successfully");
}

ResponseBody post_adoptions(Context& context, Adoptions operations, bool is_dry_run) {
  boost::json::object body;
  body["operations"] = boost::json::array(operations.begin(), operations.end());
  if (is_dry_run) body["dry_run"] = true;
  return context.client.post("/transactions", body);
}

// One refused address, such as one in quarantine, would fail the whole transaction. This finds such
// addresses by bisection with dry runs, reports them, and appends the others to `accepted`.
CommandResult select_adoptable(Context& context, Adoptions operations,
                               boost::json::array& accepted) {
  const auto tried = post_adoptions(context, operations, true);
  if (tried) {
    accepted.insert(accepted.end(), operations.begin(), operations.end());
    return base::Ok{};
  }
  if (tried.error().status != 409) return base::fail(tried.error());
  if (operations.size() == 1) {
    // The same request outside a transaction gives the error in the terms of the command line.
    boost::json::object body = operations.front().as_object();
    body.erase("op");
    body["dry_run"] = true;
    const auto alone = context.client.post("/allocations", body);
    context.io.err << fmt::format("{} was not adopted: {}\n", printable(text_of(body, "ip")),
                                  (alone ? tried : alone).error().message);
    return base::Ok{};
  }
  const std::size_t half = operations.size() / 2;
  if (auto first = select_adoptable(context, operations.first(half), accepted); !first)
    return first;
  return select_adoptable(context, operations.subspan(half), accepted);
}

CommandResult adopt_batch(Context& context, Adoptions operations, boost::json::array& adopted) {
  boost::json::array accepted;
  if (auto selected = select_adoptable(context, operations, accepted); !selected) return selected;
  if (accepted.empty()) return base::Ok{};
  const auto body = post_adoptions(context, Adoptions(accepted.data(), accepted.size()),
                                   context.arguments.has("dry-run"));
  if (!body) return base::fail(body.error());
  const auto results = context.client.list(*body);
  if (!results) return base::fail(results.error());
  adopted.insert(adopted.end(), results->begin(), results->end());
  return base::Ok{};
}

void print_adopted(Context& context, const boost::json::array& adopted) {
  if (context.format == OutputFormat::json)
    return print_json(context.io, boost::json::serialize(adopted));
  const bool is_dry_run = context.arguments.has("dry-run");
  std::vector<Column> columns = adoption_columns();
  if (is_dry_run) columns.pop_back();  // The allocations have no ids yet.
  if (context.format == OutputFormat::csv || !adopted.empty())
    print_rows(context, columns, adopted);
  if (context.format == OutputFormat::table)
    context.io.out << fmt::format("{} {} host{}\n", is_dry_run ? "Would adopt" : "Adopted",
                                  adopted.size(), adopted.size() == 1 ? "" : "s");
}

CommandResult adopt_all(Context& context) {
  const auto id = find_observed_network(context, context.arguments.positional(0));
  if (!id) return base::fail(id.error());
  const auto body = context.client.get_first("/networks/" + *id + "/observations",
                                             {{"status", "unknown,conflict"}}, UINT64_MAX);
  if (!body) return base::fail(body.error());
  const auto rows = context.client.list(*body);
  if (!rows) return base::fail(rows.error());
  boost::json::array operations, adopted;
  for (const boost::json::value& row : *rows) {
    const boost::json::object& seen = row.as_object();
    if (text_of(seen, "status") == "unknown") {
      boost::json::object operation = adoption_of(seen, *id, context.arguments);
      operation["op"] = "allocation.create";
      operations.emplace_back(std::move(operation));
    } else if (text_of(seen, "allocation_id").empty()) {
      context.io.err << printable(fmt::format("Note: {} was skipped, because {} and {} use it.",
                                              text_of(seen, "ip"), text_of(seen, "mac"),
                                              text_of(seen, "other_mac"))) << '\n';
    }
  }
  for (Adoptions rest(operations.data(), operations.size()); !rest.empty();) {
    const std::size_t size = std::min(rest.size(), adoptions_per_transaction);
    if (auto done = adopt_batch(context, rest.first(size), adopted); !done) {
      if (!adopted.empty()) print_adopted(context, adopted);
      return done;
    }
    rest = rest.subspan(size);
  }
  print_adopted(context, adopted);
  if (adopted.size() == operations.size()) return base::Ok{};
  return base::fail(failed(fmt::format(
      "{} of {} unknown hosts cannot be adopted; use `ipam allocate --ip` for these addresses",
      operations.size() - adopted.size(), operations.size())));
}

CommandResult adopt(Context& context) {
  return context.arguments.has("all") ? adopt_all(context) : adopt_one(context);
}

}  // namespace

std::vector<Command> adopt_commands() {
  return {
      {{"adopt",
        "Allocate an observed address with the MAC address and hostname that were seen.",
        {{"TARGET", "the IP address; with --all, the network's id (net-1) or CIDR"}},
        {{"all", 'a', "", "adopt every host in the network that has the status unknown"},
         {"hostname", 'H', "NAME", "hostname to record instead of the observed one"},
         {"description", 'd', "TEXT", "description of the new allocations"},
         {"tags", 't', "A,B", "tags of the new allocations, separated by commas"},
         {"vrf", 0, "VRF", "VRF of the address or CIDR", {}, "default"},
         {"dry-run", 0, "", "show what would be adopted, without changing anything"}},
        {"ipam adopt 192.168.1.77 -H printer", "ipam adopt 192.168.1.0/24 --all --dry-run"}},
       check_adopt,
       adopt},
  };
}

}  // namespace cli
