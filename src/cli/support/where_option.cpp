#include "cli/support/where_option.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "api/core/route_table.hpp"
#include "api/filter/filter_names.hpp"
#include "api/filter/filter_syntax.hpp"
#include "api/review/review.hpp"
#include "base/assert.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"
#include "cli/piped/records.hpp"
#include "cli/support/confirmation.hpp"
#include "cli/support/dry_run.hpp"
#include "cli/support/metadata_option.hpp"
#include "cli/support/placement.hpp"

namespace cli {
namespace {

constexpr std::size_t confirmed_objects_shown_max = 20;

boost::json::object where_object(const Query& filters) {
  boost::json::object where;
  for (const auto& [name, value] : filters) {
    boost::json::value& values = where[name];
    (values.is_array() ? values.get_array() : values.emplace_array()).emplace_back(value);
  }
  return where;
}

boost::json::object bulk_body(const Arguments& arguments, std::string_view op,
                              boost::json::object fields) {
  boost::json::object body;
  body["op"] = std::string(op);
  if (!fields.empty()) body["set"] = std::move(fields);
  for (const auto& [option, name] :
       {std::pair{"add-tag", "add_tags"}, {"remove-tag", "remove_tags"}}) {
    const std::vector<std::string> tags = arguments.all(option);
    if (!tags.empty()) body[name] = boost::json::array(tags.begin(), tags.end());
  }
  return body;
}

// The words that prompts and results use for a bulk operation such as "allocation.release".
struct BulkWords {
  explicit BulkWords(std::string_view op)
      : noun(op.substr(0, op.find('.'))), verb(op.substr(op.find('.') + 1)) {}

  std::string objects(const std::string& count) const {
    return fmt::format("{} {}{}", count, noun, count == "1" ? "" : "s");
  }

  std::string done() const { return fmt::format("{}{}d", verb, verb.ends_with('e') ? "" : "e"); }

  std::string_view noun;
  std::string_view verb;
};

// Returns a table of the first objects that a bulk change affects.
std::string bulk_objects_table(const Context& context, const BulkWords& words,
                               const boost::json::object& report, bool has_id_last,
                               std::size_t count_max = SIZE_MAX) {
  const boost::json::array& all = client::elements_of(client::member(report, "objects"));
  boost::json::array shown;
  for (const boost::json::value& object : all)
    if (object.is_object() && shown.size() < count_max) shown.push_back(object);
  if (shown.empty()) return "";
  std::vector<Column> columns = piped::bulk_columns(words.noun);
  if (has_id_last) {
    const auto vrf = [](const boost::json::object& object) { return text_of(object, "vrf"); };
    columns.push_back({.title = "VRF", .text = vrf, .hidden_if_empty = true});
    std::ranges::rotate(columns, columns.begin() + 1);
  }
  const std::string table = render_table(columns, shown, context.io.canvas());
  if (shown.size() == all.size()) return table;
  return fmt::format("{}and {} more; --dry-run lists all of them\n", table,
                     all.size() - shown.size());
}

// Returns the addresses that a move has released, in the order of its hosts. Only the response to a
// dry run has them, so those of a real move come from its history.
std::vector<std::string> old_addresses(Context& context, const boost::json::array& hosts,
                                       const std::string& revision) {
  std::vector<std::string> addresses;
  if (revision.empty()) {
    for (const boost::json::value& host : hosts) addresses.push_back(text_of(host, "title"));
    return addresses;
  }
  const auto body = context.client.get_first(
      "/history", {{"revision", revision}, {"action", "ip_released"}}, hosts.size());
  const boost::json::value releases = client::parse_or_null(body ? *body : "");
  for (const boost::json::value& one : client::elements_of(releases))
    addresses.push_back(text_of(one, "name"));
  std::ranges::reverse(addresses);
  if (addresses.size() == hosts.size()) return addresses;
  context.client.warn("the old addresses could not be read; see `ipam history --revision " +
                      revision + "`");
  return std::vector<std::string>(hosts.size());
}

std::string bulk_csv(Context& context, const BulkWords& words, const boost::json::object& report) {
  const std::string revision = text_of(report, "revision");
  const auto count = [&report](const auto& /*row*/) { return text_of(report, "count"); };
  std::vector<Column> columns{{"Count", count},
                              {"Revision", [&revision](const auto& /*row*/) { return revision; }}};
  boost::json::array rows;
  if (words.verb == "move") {
    columns.insert(columns.end(), {{"Old IP", field("old_ip")},
                                   {"New IP", field("new_ip")},
                                   {"Name", field("name")}});
    rows = client::elements_of(client::member(report, "objects"));
    const std::vector<std::string> addresses = old_addresses(context, rows, revision);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      boost::json::object row = client::object_of(rows[i]);
      row["old_ip"] = addresses[i];
      rows[i] = std::move(row);
    }
  }
  return rows.empty() ? render_csv_record(columns, {}) : render_csv(columns, rows);
}

// The first line counts the matched objects, because scripts read it.
void note_unchanged_objects(Context& context, const BulkWords& words,
                            const boost::json::object& report) {
  const auto count = client::whole_number_of(client::member(report, "count"));
  const auto changed = client::whole_number_of(client::member(report, "changed"));
  if (count && changed && *changed < *count)
    context.io.print_note(fmt::format("Note: {} needed no change.",
                                      words.objects(std::to_string(*count - *changed))));
}

CommandResult print_bulk_report(Context& context, const BulkWords& words,
                                const std::string& answer) {
  TRY(const auto report, context.client.object(answer));
  const std::string count = text_of(report, "count");
  const std::string revision = text_of(report, "revision");
  std::string message = fmt::format("{} {} successfully", words.objects(count), words.done());
  std::string ids;
  if (count == "0") {
    message = fmt::format("No {}s match, so nothing was changed", words.noun);
  } else if (revision.empty()) {
    message =
        fmt::format("Nothing was changed; {} would be {}", words.objects(count), words.done());
    ids = piped::line("IDs", text_of(report, "ids"));
  }
  const auto table = [&](bool has_id_last) {
    return bulk_objects_table(context, words, report, has_id_last);
  };
  return print(context,
               {.message = message,
                .json = answer,
                .csv = [&] { return bulk_csv(context, words, report); },
                .piped = [&] { return ids + table(false); },
                .for_people = [&] { return table(true); },
                .notes_for_people = [&] { note_unchanged_objects(context, words, report); }});
}

// `preview` is the response to a dry run of the change, if there was one.
CommandResult send_bulk(Context& context, const BulkWords& words, const boost::json::object& body,
                        std::string preview = {}) {
  const bool is_dry_run = body.contains("dry_run");
  if (!is_dry_run && preview.empty() && needs_bulk_preview(context, body)) {
    boost::json::object trial = body;
    trial["dry_run"] = true;
    TRY(preview, context.client.post("/bulk", trial));
  }
  TRY(auto answer, context.client.post("/bulk", body));
  if (client::whole_number_of(client::member(client::parse_or_null(answer), "count")) != 0U)
    name_new_bulk_records(context, body, is_dry_run ? answer : preview);
  return print_bulk_report(context, words, answer);
}

bool needs_no_confirmation(const Arguments& arguments) {
  return arguments.has("dry-run") || arguments.has("yes");
}

// Fails if a confirmed move would no longer give its hosts the addresses that `shown` lists.
CommandResult check_destinations(Context& context, boost::json::object body,
                                 const boost::json::object& shown) {
  const auto addresses = [](const boost::json::object& report) {
    std::vector<std::string> all;
    for (const boost::json::value& host : client::elements_of(client::member(report, "objects")))
      all.push_back(client::string_of(client::member(host, "new_ip")));
    return all;
  };
  body["dry_run"] = true;
  TRY(const auto answer, context.client.post("/bulk", body));
  TRY(const auto report, context.client.object(answer));
  if (addresses(report) == addresses(shown)) return {};
  return std::unexpected(
      failed("nothing was moved, because the free addresses of the destination have "
             "changed. Run the command again to see the new addresses"));
}

// Asks the user for confirmation and then sends the bulk change. The request lists the objects that
// the user confirmed, so it affects no others, and fails if one of them has changed.
CommandResult confirm_and_send(Context& context, const BulkWords& words, boost::json::object body) {
  body["dry_run"] = true;
  TRY(auto answer, context.client.post("/bulk", body));
  TRY(auto report, context.client.object(answer));
  const std::string count = text_of(report, "count");
  if (count == "0") return print_bulk_report(context, words, answer);
  const auto preview = [&]() -> CommandResult {
    context.io.err << bulk_objects_table(context, words, report, /*has_id_last=*/true,
                                         confirmed_objects_shown_max);
    name_new_bulk_records(context, body, answer);
    for (const std::string& warning : context.client.take_warnings(false))
      print_message(context, "Warning: " + warning);
    return {};
  };
  const std::string change = fmt::format("{} {}", words.verb, words.objects(count));
  TRY_VOID(confirm(context,
                   {.without_terminal =
                        "cannot ask for confirmation without a terminal; pass --yes to " + change,
                    .preview = preview,
                    .question = fmt::format("This will {}. Continue?", change),
                    .if_declined = "nothing was changed"}));
  body.erase("dry_run");
  body.erase("ids");
  boost::json::object previewed;
  for (const boost::json::value& object : client::elements_of(client::member(report, "objects")))
    previewed[client::string_of(client::member(object, "id"))] =
        client::member(object, "updated_at");
  body["previewed"] = std::move(previewed);
  if (words.verb == "move") TRY_VOID(check_destinations(context, body, report));
  return send_bulk(context, words, body, std::move(answer));
}

const api::Route& list_route(std::string_view pattern) {
  const auto routes = api::route_table();
  const auto found = std::ranges::find_if(routes, [pattern](const api::Route& route) {
    return route.method == http::Method::get && route.pattern == pattern;
  });
  ASSERT(found != routes.end());
  return *found;
}

// Only the text of a filter knows labels. Keys are usually in lower case, so those cost no request.
bool is_label_of_field(Context& context, const std::string& name) {
  if (base::fold_case(name) == name) return false;
  const auto fields = context.client.get("/custom-fields", {});
  if (!fields) return false;
  const auto list = context.client.list(*fields);
  return list && std::ranges::any_of(*list, [&name](const boost::json::value& field) {
           const boost::json::value* const label = field.as_object().if_contains("label");
           return label != nullptr && label->is_string() && field.at("key").as_string() != name &&
                  base::fold_case(label->as_string()) == base::fold_case(name);
         });
}

// Appends the parameters for --where. One for which `is_taken` returns false becomes a term of
// `filter`. That function gets the name and whether the query has it several times.
CommandResult append_where(Context& context, Query& query,
                           const std::function<bool(std::string_view, bool)>& is_taken) {
  // A failure counts as no field, and the next request reports an outage.
  const api::IsField is_field = [&context](std::string_view key) {
    const auto fields = context.client.get("/custom-fields", {{"key", std::string(key)}});
    if (!fields) return false;
    const auto list = context.client.list(*fields);
    return list && !list->empty();
  };
  Query all = query;
  for (const std::string& filter : context.arguments.all("where")) {
    if (filter.empty())
      return std::unexpected(usage("--where needs a filter, such as site=London"));
    all.push_back(api::parameter_of_where(filter, is_field));
    const std::string key = filter.substr(0, filter.find('='));
    if (all.back().first == "metadata." + key && is_label_of_field(context, key))
      all.back() = {std::string(api::filter_parameter),
                    api::filter_text_of({{key, "=", all.back().second, true}})};
  }
  for (std::size_t i = query.size(); i < all.size(); ++i) {
    const auto& [name, value] = all[i];
    if (is_taken(name, std::ranges::count(all, name, &Query::value_type::first) > 1))
      query.push_back(all[i]);
    else
      query.emplace_back(api::filter_parameter, api::filter_text_of({{name, "=", value, true}}));
  }
  return {};
}

// POST /bulk selects VLANs only by ID, so their list reviews the filter. It does not know the edit,
// and therefore does not get the exclusions of the values that the edit sets.
std::expected<bool, CommandError> has_unknown_exclusion(Context& context, const Query& filters,
                                                        const api::EditedValues& edited) {
  Query query{{"limit", "1"}};
  for (const auto& [name, text] : filters) {
    if (name != api::filter_parameter) continue;
    auto terms = api::split_filter(text, [](std::string_view) { return true; });
    if (!terms) return false;  // The list will refuse it.
    std::erase_if(*terms, [&](const auto& term) { return edited.are_excluded_by(term); });
    if (std::ranges::any_of(*terms, &api::FilterTerm::is_exclusion))
      query.emplace_back(name, api::filter_text_of(*terms));
  }
  if (query.size() > 1) TRY_VOID(context.client.get("/vlans", query));
  return context.client.was_warned_of(api::unknown_exclusion_reason);
}

// POST /bulk takes the filters of the list of its objects.
bool is_bulk_filter(std::string_view op, std::string_view name) {
  if (op.starts_with("network.")) return api::is_among(name, list_route("/networks").filters);
  if (op.starts_with("allocation.")) return api::is_among(name, list_route("/allocations").filters);
  return name == "network_id" || name == "vrf" || name == "within" ||
         api::is_among(name, list_route("/networks/{id}/reservations").filters);
}

}  // namespace

OptionSpec where_option(std::string_view purpose) {
  return {.name = "where",
          .value_name = "FILTER",
          .help = fmt::format("{} that match this filter, such as site=London or 'tag!=old'. If "
                              "you repeat the option with different keys, all filters must match. "
                              "See 'ipam help filters'",
                              purpose),
          .repeats = true};
}

OptionSpec choosing_where_option(std::string_view network, std::string_view need) {
  OptionSpec option = where_option("");
  option.help = fmt::format("instead of naming {}, let ipam choose the first one that has enough "
                            "{} and matches these KEY=VALUE terms, such as site=London; can be "
                            "repeated", network, need);
  return option;
}

CommandResult add_where(Context& context, std::string_view list, Query& query) {
  if (!context.arguments.has("where")) return {};
  const api::Route& route = list_route(list);
  return append_where(context, query, [&route](std::string_view name, bool is_repeated) {
    return api::is_among(name, is_repeated ? route.filters : route.parameters);
  });
}

CommandResult put_where(Context& context, boost::json::object& body) {
  Query filters;
  const auto is_taken = [op = text_of(body, "op")](std::string_view name, bool) {
    return op.empty() || is_bulk_filter(op, name);  // The choice of a network has its own keys.
  };
  TRY_VOID(append_where(context, filters, is_taken));
  for (const char* const option : {"vrf", "from-vrf"}) {
    const auto vrf = context.arguments.get(option);
    if (!vrf) continue;
    // A second value of the parameter `vrf` would widen the selection.
    if (where_object(filters).contains("vrf"))
      filters.emplace_back(api::filter_parameter, fmt::format("vrf=\"{}\"", *vrf));
    else
      filters.emplace_back("vrf", *vrf);
  }
  body["where"] = where_object(filters);
  return {};
}

std::vector<OptionSpec> with_bulk_options(std::vector<OptionSpec> options,
                                          std::string_view purpose) {
  options.push_back(where_option(purpose));
  options.back().replaces_positionals = true;
  options = with_dry_run_option(std::move(options));
  options.push_back({.name = "yes",
                     .short_name = 'y',
                     .help = "do not ask for confirmation before changing everything that matches "
                             "--where",
                     .needs = "where"});
  return options;
}

std::vector<OptionSpec> with_bulk_edit_options(std::vector<OptionSpec> options,
                                               std::string_view purpose) {
  for (const std::string verb : {"add", "remove"})
    options.push_back({.name = verb + "-tag",
                       .value_name = "TAG",
                       .help = verb + " this tag and keep the others; can be repeated",
                       .repeats = true});
  return with_bulk_options(std::move(options), purpose);
}

bool changes_tags(const Arguments& arguments) {
  return arguments.has("add-tag") || arguments.has("remove-tag");
}

CommandResult change_matching(Context& context, std::string_view op, boost::json::object fields) {
  const Arguments& arguments = context.arguments;
  warn_of_cut_values(context);
  boost::json::object body = bulk_body(arguments, op, std::move(fields));
  TRY_VOID(put_where(context, body));
  if (const auto name = arguments.get("network-id")) {
    TRY(auto id, find_network(context, *name));
    if (!body["where"].as_object().emplace("network_id", id).second)
      return std::unexpected(usage("--network-id and --where network_id cannot be combined"));
  }
  return send_bulk_change(context, std::move(body));
}

CommandResult change_matching_vlans(Context& context, boost::json::object fields) {
  constexpr std::string_view op = "vlan.update";
  warn_of_cut_values(context);
  Query filters;
  TRY_VOID(add_where(context, "/vlans", filters));
  const api::EditedValues edited(fields, context.arguments.all("add-tag"));
  boost::json::object body = bulk_body(context.arguments, op, std::move(fields));
  boost::json::array& ids = body["ids"].emplace_array();
  const auto take = [&ids](boost::json::object& vlan) { ids.emplace_back(text_of(vlan, "id")); };
  TRY(const bool is_refused, has_unknown_exclusion(context, filters, edited));
  TRY_VOID(read_rows(context.client, {"/vlans", filters}, take, [&ids] { ids.clear(); }));
  if (is_refused && !ids.empty())
    return std::unexpected(
        failed(fmt::format("nothing was changed, because an exclusion of the filter "
                           "matches no VLAN. Correct or remove that term. {}",
                           api::standing_exception_advice)));
  const bool is_confirmed = needs_no_confirmation(context.arguments);
  if (ids.empty())  // The server refuses an empty list of ids.
    return print_bulk_report(context, BulkWords(op),
                             R"({"count":0,"revision":null,"ids":[],"objects":[]})");
  if (is_confirmed) return send_bulk_change(context, std::move(body));
  return confirm_and_send(context, BulkWords(op), std::move(body));
}

CommandResult send_bulk_change(Context& context, boost::json::object body) {
  const Arguments& arguments = context.arguments;
  const std::string op = text_of(body, "op");
  if (arguments.has("whole-host")) body["whole_host"] = true;
  if (body.contains("ids") || needs_no_confirmation(arguments))
    return send_bulk(context, BulkWords(op), with_dry_run(arguments, body));
  return confirm_and_send(context, BulkWords(op), std::move(body));
}

CommandResult change_tags(Context& context, std::string_view op, const std::string& id,
                          boost::json::object fields) {
  for (const char* const option : {"fence", "cidr", "vrf"})
    if (fields.contains(option))
      return std::unexpected(
          usage(fmt::format("--{} cannot be combined with --add-tag or --remove-tag", option)));
  boost::json::object body = bulk_body(context.arguments, op, std::move(fields));
  body["ids"].emplace_array().emplace_back(id);
  return send_bulk_change(context, std::move(body));
}

}  // namespace cli
