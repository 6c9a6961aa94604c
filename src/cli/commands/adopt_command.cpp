// `ipam adopt` allocates observed addresses with their MAC addresses and hostnames. The API has no
// route for this, so the command reads the observations and sends ordinary allocations.
#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/try.hpp"
#include "cli/commands/observation_commands.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/allocation_options.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/placement.hpp"
#include "cli/support/records.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace cli {
namespace {

// The maximum number of allocations in one transaction, which is the same as for a batch of an
// import. The limit exists because a node does nothing else while it applies a transaction.
constexpr std::size_t adoptions_per_transaction = 2000;

using Adoptions = std::span<const boost::json::value>;

CommandResult check_adopt(const Arguments& arguments) {
  const std::string& target = arguments.positional(0);
  const bool is_address = ipam::parse_address(target).has_value();
  if (!arguments.has("all") && !is_address && !is_host_with_length(target))
    return std::unexpected(
        usage(fmt::format("'{}' is not an IP address; to adopt every unknown host of "
                          "a network, add --all",
                          target)));
  if (arguments.has("all") && (is_address || target.empty()))
    return std::unexpected(usage("--all requires a network, such as 10.0.0.0/24 or net-1"));
  if (arguments.has("all") && arguments.has("hostname"))
    return std::unexpected(usage("--hostname cannot be combined with --all"));
  if (const auto pairs = arguments.get("metadata"))
    TRY_VOID(read_metadata(*pairs, false));
  return {};
}

boost::json::object adoption_of(const boost::json::object& seen, const std::string& network_id,
                                Context& context) {
  const Arguments& arguments = context.arguments;
  boost::json::object body;
  body["network_id"] = network_id;
  body["adopt"] = true;
  for (const char* key : {"ip", "mac", "hostname"})
    if (const std::string text = text_of(seen, key); !text.empty()) body[key] = text;
  if (const auto host = arguments.get("hostname")) put_host(context.client, *host, body);
  if (const auto text = arguments.get("description")) body["description"] = *text;
  if (const auto tags = arguments.get("tags")) body["tags"] = json_list(*tags);
  if (const auto pairs = arguments.get("metadata"))
    if (auto read = read_metadata(*pairs, false)) body["metadata"] = *std::move(read);
  if (const std::string duid = text_of(seen, "duid"); !duid.empty()) {
    if (!body.contains("metadata")) body["metadata"].emplace_object();
    body["metadata"].as_object().emplace("duid", duid);
  }
  return body;
}

bool has_dhcp_tag(const boost::json::object& record) {
  return std::ranges::contains(split_list(text_of(record, "tags")), transfer::dhcp::dhcp_tag);
}

bool is_in_dhcp_pool(const boost::json::object& address) {
  return has_dhcp_tag(client::object_of(client::member(address, "reservation"))) &&
         text_of(client::member(address, "network"), "gateway") != text_of(address, "ip");
}

std::expected<boost::json::array, CommandError> complete_list(Context& context,
                                                              const std::string& path,
                                                              const Query& query) {
  TRY(const auto body, context.client.get_first(path, query, UINT64_MAX));
  return context.client.list(body);
}

CommandResult adopt_one(Context& context) {
  const Arguments& arguments = context.arguments;
  TRY(const auto ip, plain_address(context, arguments.positional(0)));
  Query query = {{"limit", "1"}};
  TRY(const auto vrf, vrf_or_default(context, ip));
  if (vrf) query.emplace_back("vrf", *vrf);
  TRY(const auto found, context.client.get("/addresses/" + ip, query));
  TRY(const auto address, context.client.object(found));
  if (const auto holder = client::object_of(client::member(address, "allocation")); !holder.empty())
    return std::unexpected(failed(
        fmt::format("{0} is already allocated as {1}; to change it, use `ipam allocation edit {1}`",
                    ip, printable(text_of(holder, "id")))));
  std::string network_id = text_of(client::member(address, "network"), "id");
  if (network_id.empty()) {
    TRY(network_id, find_network_of_address(context, ip));  // This explains why there is none.
  }
  const boost::json::object seen = client::object_of(client::member(address, "observation"));
  if (text_of(seen, "last_seen").empty())
    return std::unexpected(
        failed(fmt::format("{0} has not been seen, so it was not adopted; scan its "
                           "network first, or use `ipam allocate {1} --ip {0}`",
                           ip, printable(network_id))));
  boost::json::object body = adoption_of(seen, network_id, context);
  if (is_in_dhcp_pool(address)) body["override"] = boost::json::array{"reservation"};
  if (arguments.has("dry-run")) body["dry_run"] = true;
  const auto created = context.client.post("/allocations", body);
  if (created) name_new_records(context, *created);
  if (!created && created.error().can_force) {
    const std::string& message = created.error().message;
    return std::unexpected(failed(fmt::format(
        "{}; give the host another address or, to record it there, run `ipam allocate {} --ip {} "
        "--force`",
        message.substr(0, message.rfind("; ")), printable(network_id), ip)));
  }
  if (created && text_of(seen, "status") == "conflict")
    context.io.print_note(printable(fmt::format("Warning: {} also used {}. Check both hosts.",
                                                text_of(seen, "other_mac"), ip)));
  return print_record(context, created, {"host", piped::adoption_columns(), host_card},
                      "Host adopted successfully");
}

ResponseBody post_adoptions(Context& context, Adoptions operations, bool is_dry_run) {
  boost::json::object body;
  body["operations"] = boost::json::array(operations.begin(), operations.end());
  if (is_dry_run) body["dry_run"] = true;
  return context.client.post("/transactions", body);
}

// Appends the operations that the server accepts to `accepted`, and reports the others. It finds
// the refused operations by bisection with dry runs. This is needed because one refused address,
// such as an address in quarantine, would fail the whole transaction.
CommandResult select_adoptable(Context& context, Adoptions operations,
                               boost::json::array& accepted) {
  const auto tried = post_adoptions(context, operations, true);
  if (tried) {
    accepted.insert(accepted.end(), operations.begin(), operations.end());
    return {};
  }
  if (tried.error().status != 409) return std::unexpected(tried.error());
  if (operations.size() == 1) {
    // Repeat the request outside a transaction, so that its error message refers to command-line
    // options.
    boost::json::object body = operations.front().as_object();
    body.erase("op");
    body["dry_run"] = true;
    const auto alone = context.client.post("/allocations", body);
    print_message(context, fmt::format("{} was not adopted: {}", text_of(body, "ip"),
                                       (alone ? tried : alone).error().message));
    return {};
  }
  const std::size_t half = operations.size() / 2;
  TRY_VOID(select_adoptable(context, operations.first(half), accepted));
  return select_adoptable(context, operations.subspan(half), accepted);
}

CommandResult adopt_batch(Context& context, Adoptions operations, boost::json::array& adopted) {
  boost::json::array accepted;
  TRY_VOID(select_adoptable(context, operations, accepted));
  if (accepted.empty()) return {};
  TRY(const auto body, post_adoptions(context, Adoptions(accepted.data(), accepted.size()),
                                      context.arguments.has("dry-run")));
  name_new_records(context, body);
  TRY(const auto results, context.client.list(body));
  adopted.insert(adopted.end(), results.begin(), results.end());
  return {};
}

CommandResult print_adopted(Context& context, const boost::json::array& adopted) {
  const bool is_dry_run = context.arguments.has("dry-run");
  std::vector<Column> columns = piped::adoption_columns();
  if (is_dry_run) columns.pop_back();  // The allocations have no ids yet.
  const Content table = table_of(context, {columns}, adopted);
  const std::string count = fmt::format("{} {} host{}", is_dry_run ? "Would adopt" : "Adopted",
                                        adopted.size(), adopted.size() == 1 ? "" : "s");
  return print(context, {.json = boost::json::serialize(adopted),
                         .csv = table,
                         .piped = adopted.empty() ? count : Content::sequence({table, count})});
}

CommandResult adopt_all(Context& context) {
  TRY(const auto id, find_observed_network(context, context.arguments.positional(0)));
  TRY(const auto rows, complete_list(context, "/networks/" + id + "/observations",
                                     {{"status", "unknown,conflict"}}));
  boost::json::array operations, adopted;
  for (const boost::json::value& row : rows) {
    const boost::json::object& seen = row.as_object();
    if (text_of(seen, "status") == "unknown") {
      boost::json::object operation = adoption_of(seen, id, context);
      operation["op"] = "allocation.create";
      operations.emplace_back(std::move(operation));
    } else if (text_of(seen, "allocation_id").empty()) {
      context.io.print_note(printable(
          fmt::format("Note: {} was skipped, because {} and {} use it.", text_of(seen, "ip"),
                      text_of(seen, "mac"), text_of(seen, "other_mac"))));
    }
  }
  for (Adoptions rest(operations.data(), operations.size()); !rest.empty();) {
    const std::size_t size = std::min(rest.size(), adoptions_per_transaction);
    if (auto done = adopt_batch(context, rest.first(size), adopted); !done) {
      if (!adopted.empty()) TRY_VOID(print_adopted(context, adopted));
      return done;
    }
    rest = rest.subspan(size);
  }
  TRY_VOID(print_adopted(context, adopted));
  if (adopted.size() == operations.size()) return {};
  return std::unexpected(failed(fmt::format(
      "{} of {} unknown hosts cannot be adopted; use `ipam allocate {} --ip ADDRESS` for each",
      operations.size() - adopted.size(), operations.size(), id)));
}

CommandResult adopt(Context& context) {
  return context.arguments.has("all") ? adopt_all(context) : adopt_one(context);
}

}  // namespace

std::vector<Command> adopt_commands() {
  return {
      {{"adopt",
        "Create an allocation for a discovered host. The allocation gets the IP address, MAC "
        "address and hostname that a scan or an import found.",
        {{"TARGET",
          "IP address at which the host was found. With --all, give a network instead, as a CIDR "
          "or as an id such as net-1"}},
        {{"all", 'a', "",
          "adopt every host that was found in the network at an address that is not allocated yet"},
         {"hostname", 'H', "NAME",
          "hostname to record instead of the name that the scan or import found"},
         {"description", 'd', "TEXT", "description of the new allocations"},
         {"tags", 't', "A,B", "tags of the new allocations, separated by commas"},
         metadata_option("custom key-value pairs to store with the new allocations"),
         {"vrf", 0, "VRF", "VRF of the address or CIDR; needed only if several VRFs have it"},
         {"dry-run", 0, "", "show which allocations would be created, without changing anything"}},
        {"ipam adopt 192.168.1.77 -H printer", "ipam adopt 192.168.1.0/24 --all --dry-run"}},
       check_adopt,
       adopt},
  };
}

}  // namespace cli
