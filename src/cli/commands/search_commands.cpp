// What finds: an address, and a search over everything.
#include <fmt/format.h>

#include <set>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/shared_options.hpp"
#include "cli/support/address_argument.hpp"
#include "cli/support/client_rows.hpp"
#include "cli/support/host_card.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/records.hpp"
#include "cli/support/where_option.hpp"

namespace cli {

namespace {

// Returns the allocations that have the holder's hostname in its VRF, or its MAC address in any.
// This only adds to the output, so a failed search is not an error.
std::string other_addresses(Context& context, const boost::json::object& address) {
  if (context.arguments.has("at")) return "";
  const boost::json::value& holder = client::member(address, "allocation");
  std::set<std::string> seen = {client::string_of(client::member(holder, "id"))};
  const std::string vrf =
      client::string_of(client::member(client::member(address, "network"), "vrf"));
  std::string others;
  for (const char* const key : {"hostname", "mac"}) {
    const std::string value = client::string_of(client::member(holder, key));
    if (value.empty()) continue;
    Query query = {{key, value}};
    if (std::string_view(key) == "hostname" && !vrf.empty()) query.emplace_back("vrf", vrf);
    const auto body = context.client.get("/search", query);
    const boost::json::value found = client::parse_or_null(body ? *body : "");
    for (const boost::json::value& result : client::elements_of(client::member(found, "results"))) {
      const boost::json::object* const other = client::member(result, "allocation").if_object();
      if (other != nullptr && seen.insert(text_of(*other, "id")).second)
        others += fmt::format("{}{} ({})", others.empty() ? "" : ", ", address_text(*other),
                              text_of(*other, "id"));
    }
  }
  return others;
}

void warn_of_older_holders(Context& context, const boost::json::value& address) {
  constexpr std::size_t holders_max = 100;  // The default limit of the route.
  if (client::elements_of(client::member(address, "history")).size() < holders_max) return;
  context.client.warn(fmt::format("only the latest {} previous allocations are shown; "
                                  "`ipam history {}` with a high --limit shows any older ones",
                                  holders_max, client::view_of(client::member(address, "ip"))));
}

CommandResult address_show(Context& context) {
  TRY(const auto ip, plain_address(context, context.arguments.positional(0)));
  Query query;
  std::optional<std::string> vrf = context.arguments.get("vrf");
  if (!vrf) {
    TRY(const VrfMatch match, find_vrf(context, ip));
    if (match.is_elsewhere()) vrf = match.vrf;
    if (match.is_ambiguous())
      context.client.warn("this is the address in the VRF default, but " + match.ambiguity());
  }
  if (vrf) query.emplace_back("vrf", *vrf);
  add_at(context.arguments, query);
  auto answer = context.client.get("/addresses/" + ip, query);
  if (!answer) return std::unexpected(with_search_advice(answer.error(), ip));
  context.hints.vrf = vrf.value_or("");
  warn_of_older_holders(context, client::parse_or_null(*answer));
  TRY(const auto address, context.client.object(*answer));
  boost::json::array holders = client::objects_of(client::member(address, "history"));
  if (const boost::json::value& holder = client::member(address, "allocation"); holder.is_object())
    holders.insert(holders.begin(), holder);
  const auto others = [&] { return other_addresses(context, address); };
  const std::string inferred_vrf = context.arguments.has("vrf") ? "" : vrf.value_or("");
  return print(context,
               {.json = *answer,
                .csv = render_csv(piped::allocation_columns(), holders),
                .piped = [&] { return piped::address(address, inferred_vrf, holders, others()); },
                .for_people = [&] { return address_card(context, address, others()); },
                .notes = [&] { note_limits_of_clients(context, address); }});
}

constexpr std::uint64_t search_limit_max = 1000;

CommandResult check_search(const Arguments& arguments) {
  if (arguments.positionals().empty() && !arguments.has("where"))
    return std::unexpected(
        usage("give an address, a name or --where to search for (see 'ipam search --help')"));
  if (arguments.has("broad") && arguments.has("exact"))
    return std::unexpected(usage("--broad and --exact cannot be combined"));
  const auto limit =
      parse_number("--limit", arguments.get("limit").value_or("100"), 1, search_limit_max);
  if (!limit) return std::unexpected(usage(limit.error()));
  return {};
}

// A result of the search as one row: its object, with what all kinds have in a table.
boost::json::object row_of(const boost::json::object& result) {
  boost::json::object row;
  row["type"] = text_of(result, "type");
  const auto* value = result.if_contains(text_of(result, "type"));
  if (value == nullptr || !value->is_object()) return row;
  const boost::json::object& object = value->as_object();
  for (const auto& member : object) row.emplace(member.key(), member.value());  // for --columns
  row["id"] = text_of(object, "id");
  row["address"] = object.contains("cidr") ? text_of(object, "cidr") : address_text(object);
  if (object.contains("start")) row["address"] = reserved_text(object);
  row["name"] = host_text(object);
  if (object.contains("vid")) {
    row["address"] = "VLAN " + text_of(object, "vid");
    row["name"] = text_of(object, "name");
  }
  row["description"] = text_of(object, object.contains("reason") ? "reason" : "description");
  row["tags"] = text_of(object, "tags");
  if (object.contains("slug")) {
    row["address"] = "Site " + text_of(object, "name");
    row["name"] = "";
  }
  if (result.contains("vrf")) row["network vrf"] = text_of(result, "vrf");
  if (result.contains("mention")) row["match"] = "mentions it";
  return row;
}

void add_observed_rows(Context& context, const boost::json::value& found,
                       boost::json::array& rows) {
  for (const auto& seen : client::elements_of(client::member(found, "observations"))) {
    if (!seen.is_object()) continue;
    boost::json::object row = row_of({{"type", "observation"}, {"observation", seen}});
    const std::string vrf = text_of(row, "vrf");
    row["description"] = sighting_text(row) + (vrf == "default" ? "" : " in VRF " + vrf);
    rows.emplace_back(std::move(row));
  }
  if (client::member(found, "more_observations") == true)
    context.io.print_note("Note: more observed hosts match. Raise --limit or narrow the search.");
}

// The shell has removed the quotes of arguments that contain spaces, so they are added again.
std::string search_text(const std::vector<std::string>& words) {
  if (words.size() == 1) return words.front();
  std::string text;
  for (std::string word : words) {
    if (word.find(' ') != std::string::npos && word.find('"') == std::string::npos) {
      const std::size_t equals = word.find('=');
      word.insert(equals < word.find(' ') ? equals + 1 : 0, 1, '"');
      word += '"';
    }
    text += (text.empty() ? "" : " ") + word;
  }
  return text;
}

// Clients have no sites or tags, so a search with a filter finds none.
boost::json::object clients_of_search(Context& context) {
  const Arguments& arguments = context.arguments;
  if (arguments.has("where") || arguments.has("cursor") || arguments.has("exact")) return {};
  return find_clients(context, search_text(arguments.positionals()),
                      arguments.get("limit").value_or("100"));
}

// A present client gets no row if its observation has one.
void add_client_rows(Context& context, const boost::json::value& found, boost::json::array& rows) {
  const boost::json::object response = clients_of_search(context);
  std::set<std::pair<std::string, std::string>> observed;
  for (const auto& seen : client::elements_of(client::member(found, "observations")))
    observed.emplace(text_of(seen, "vrf"), text_of(seen, "ip"));
  const std::size_t count = rows.size();
  for (const auto& stay : client::objects_of(client::member(response, "clients"))) {
    const std::string vrf = text_of(stay, "vrf");
    if (text_of(stay, "until").empty() && observed.contains({vrf, text_of(stay, "ip")})) continue;
    boost::json::object row = row_of({{"type", "client"}, {"client", stay}});
    row["description"] =
        client_text(stay.get_object()) + (vrf == "default" ? "" : " in VRF " + vrf);
    const std::string until = text_of(stay, "until");
    row["identifier"] = text_of(stay, text_of(stay, "mac").empty() ? "duid" : "mac");
    row["stay"] = until.empty() ? "seen today" : "left by " + shown_time(until);
    rows.emplace_back(std::move(row));
  }
  if (rows.size() > count || response.contains("clients_complete_from"))
    note_limits_of_clients(context, response);
}

std::string with_found_clients(Context& context, const std::string& answer) {
  if (!context.arguments.has("broad")) return answer;
  const boost::json::object response = clients_of_search(context);
  if (!response.contains("clients_note")) return answer;
  boost::json::object all = client::object_of(client::parse_or_null(answer));
  all.insert(response.begin(), response.end());
  return boost::json::serialize(all);
}

std::set<std::string> ids_found_in(const boost::json::value& found) {
  std::set<std::string> ids;
  for (const auto& site : client::elements_of(client::member(found, "sites")))
    ids.insert(client::string_of(client::member(site, "id")));
  for (const auto& result : client::elements_of(client::member(found, "results")))
    if (result.is_object()) ids.insert(text_of(row_of(result.get_object()), "id"));
  return ids;
}

// Only the server knows what a broad search finds. This is only advice, so a failure is no error.
void note_other_results(Context& context, const Query& broad, const std::string& exact_answer,
                        bool is_csv) {
  const auto answer = context.client.get("/search", broad);
  if (!answer) return;
  const boost::json::value found = client::parse_or_null(*answer);
  const bool omits_hosts =
      is_csv && !client::elements_of(client::member(found, "observations")).empty();
  if (omits_hosts || ids_found_in(found) != ids_found_in(client::parse_or_null(exact_answer)))
    context.io.print_note(
        "Note: table output finds other results, because JSON and CSV output search exactly. Add "
        "--broad to get them, or --exact to hide this note.");
}

Query broadened(Query query) {
  query.emplace_back("broad", "true");
  return query;
}

// A table is for people, so it shows what the web UI finds.
ResponseBody search_broadly(Context& context, const Query& query) {
  return context.client.get("/search", context.arguments.has("exact") ? query : broadened(query));
}

// JSON and CSV are for programs, which get a broad search only with --broad.
ResponseBody search_for_program(Context& context, const Query& query, bool is_csv) {
  const Arguments& arguments = context.arguments;
  const bool has_choice = arguments.has("exact") || arguments.has("broad");
  TRY(auto answer,
      has_choice ? search_broadly(context, query) : context.client.get("/search", query));
  if (!has_choice && !arguments.has("cursor"))
    note_other_results(context, broadened(query), answer, is_csv);
  TRY(const auto found, context.client.object(answer));
  if (const std::string cursor = text_of(found, "next_cursor"); !cursor.empty())
    context.io.err << fmt::format("Note: there may be more results. To see them, add --cursor {}\n",
                                  printable(cursor));
  return answer;
}

boost::json::array found_rows(Context& context, const boost::json::value& found,
                              bool with_observed) {
  boost::json::array rows;
  for (const auto& site : client::elements_of(client::member(found, "sites")))
    rows.push_back(row_of({{"type", "site"}, {"site", site}}));
  for (const auto& result : client::objects_of(client::member(found, "results")))
    rows.push_back(row_of(result.get_object()));
  if (!with_observed) return rows;
  add_observed_rows(context, found, rows);
  add_client_rows(context, found, rows);
  return rows;
}

// Moves the addresses that begin with the text to the front, and keeps the order otherwise.
boost::json::array ranked_by_beginning(const boost::json::array& rows, const std::string& text) {
  boost::json::array first, rest;
  for (const boost::json::value& value : rows) {
    const boost::json::object& row = value.as_object();
    const bool is_address = !row.contains("vid") && !row.contains("slug");
    (is_address && text_of(row, "address").starts_with(text) ? first : rest).push_back(value);
  }
  first.insert(first.end(), rest.begin(), rest.end());
  return first;
}

// Puts the exact matches before the other rows, even those that belong to a later page.
boost::json::array with_exact_first(const boost::json::array& rows,
                                    const boost::json::value& found) {
  boost::json::array ranked;
  std::set<std::string> ids;
  for (const auto& result : client::objects_of(client::member(found, "exact"))) {
    ranked.push_back(row_of(result.get_object()));
    ids.insert(text_of(ranked.back().get_object(), "id"));
  }
  for (const boost::json::value& row : rows)
    if (!ids.contains(text_of(row.as_object(), "id"))) ranked.push_back(row);
  return ranked;
}

ListLayout search_layout() {
  const auto description = [](const boost::json::object& row) {
    return row.contains("cidr") ? description_or_name(row) : text_of(row, "description");
  };
  const auto address = [](const boost::json::object& row) {
    const std::string text = text_of(row, "address");
    if (row.contains("vid")) return joined({text, prefixed("in", text_of(row, "group"))}, " ");
    const std::string vrf = text_of(row, row.contains("cidr") ? "vrf" : "network vrf");
    return network_with_vrf({{"network", text}, {"vrf", vrf}});
  };
  // An object without a name is known by its description.
  const auto name = [description](const boost::json::object& row) {
    const bool is_named = !text_of(row, "name").empty() || row.contains("identifier");
    return is_named ? text_of(row, "name") : description(row);
  };
  const auto details = [description](const boost::json::object& row) {
    if (row.contains("identifier")) return text_of(row, "identifier");
    return text_of(row, "name").empty() ? "" : description(row);
  };
  ListLayout layout{piped::search_columns()};
  layout.named_only = {
      {.title = "Description", .text = description, .shown = Shown::table_only, .shrinks = true}};
  auto& named = layout.for_people.named_columns;
  named = layout.columns;
  named.push_back({.title = "Name", .text = field("name")});  // In --columns, it means the field.
  layout.for_people.columns = {
      {.title = "Address", .text = address},
      {.title = "Type", .text = field("type")},
      {.title = "Name", .text = name, .shrinks = true},
      secondary({.title = "Description", .text = details, .shrinks = true}),
      secondary({.title = "Tags", .text = field("tags"), .shrinks = true}),
      {.title = "Match", .text = field("match")},
      {.title = "Lease", .text = field("stay")},
      {.title = "ID", .text = field("id")}};
  return layout;
}

std::expected<Content, CommandError> search_table(Context& context, const Query& query,
                                                  bool is_ranked) {
  TRY(const auto answer, search_broadly(context, query));
  TRY(const auto found, context.client.object(answer));
  const std::string cursor = text_of(found, "next_cursor");
  boost::json::array rows = found_rows(context, found, /*with_observed=*/true);
  if (rows.empty() && cursor.empty()) return Content(std::string("Nothing found"));
  if (is_ranked)
    rows = with_exact_first(ranked_by_beginning(rows, search_text(context.arguments.positionals())),
                            found);
  const View more{.message = prefixed("For any further results, add --cursor", cursor)};
  return Content::sequence({table_of(context, search_layout(), rows),
                            [&context, more] { return print(context, more); }});
}

CommandResult search(Context& context) {
  Query query = {{"q", search_text(context.arguments.positionals())},
                 {"limit", context.arguments.get("limit").value_or("100")}};
  if (const auto cursor = context.arguments.get("cursor")) query.emplace_back("cursor", *cursor);
  TRY_VOID(add_where(context, "/search", query));
  const Arguments& arguments = context.arguments;
  const auto json = [&]() -> ResponseBody {
    TRY(const auto answer, search_for_program(context, query, /*is_csv=*/false));
    return unarranged_json(arguments, with_found_clients(context, answer));
  };
  const auto csv = [&]() -> std::expected<Content, CommandError> {
    TRY(const auto answer, search_for_program(context, query, /*is_csv=*/true));
    const auto rows = found_rows(context, client::parse_or_null(answer), arguments.has("broad"));
    return table_of(context, search_layout(), rows);
  };
  return print(context, {.json = json,
                         .csv = csv,
                         .piped = [&] { return search_table(context, query, /*is_ranked=*/false); },
                         .for_people =
                             [&] { return search_table(context, query, !arguments.has("sort")); }});
}

}  // namespace

std::vector<Command> search_commands() {
  return {
      {{"search",
        "Find VLANs, networks, reservations and allocations. Search by address, CIDR, id or text. "
        "A hostname or a MAC address also finds discovered hosts and former DHCP clients.",
        {{"WHAT",
          "what to find: IP addresses, a CIDR, an id such as alloc-7, words, or filters such as "
          "site=London. If you give several words or filters, all of them must match",
          true, true}},
        {where_option("find only objects"),
         {"broad", 0, "",
          "match more loosely, as table output does by default. Filters such as site=london ignore "
          "letter case, and you can exclude results with KEY!=VALUE. The results also include "
          "objects whose text mentions the address you search for, and VLANs that ipam created "
          "automatically"},
         {"exact", 0, "",
          "turn off the looser matching (--broad) that table output uses by "
          "default. For example, site=london then does not match London"},
         {"limit", 0, "N", "maximum number of results (default 100)"},
         {"cursor", 0, "CURSOR",
          "show the next page of results; give the cursor value that the previous search printed"}},
        {"ipam search web-01", "ipam search 10.0.0.5 --output json", "ipam search VLAN 120",
         "ipam search printer --where site=London"}},
       check_search,
       search},
      {{"address show",
        "Show the current and past allocations of an address. A discovered host and the DHCP "
        "clients of the last 90 days are shown too.",
        {{"IP", "the address to look up"}},
        {{"vrf", 0, "VRF", "VRF of the address; needed only if several VRFs have it"}, at_option()},
        {"ipam address show 192.168.1.1", "ipam address show 2001:db8::1 --output json"}},
       nullptr,
       address_show},
  };
}

}  // namespace cli
