// POST /bulk: applies one operation to every object that matches a filter or is in a list of ids.
//
// A scan first finds the objects in short steps. Immediately before the command is proposed, each
// object is checked again and gets an operation in one transaction. Each operation has the object's
// revision as its precondition. The whole request therefore fails if an object changes before the
// transaction is applied. A confirmed request needs no scan. It lists the objects of its preview,
// each with the time of its last edit, which covers the time since the preview.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <set>

#include "api/catalog/placement.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/core/steps/write.hpp"
#include "api/core/steps/written_entries.hpp"
#include "api/core/warnings.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/filter/finding.hpp"
#include "api/filter/where.hpp"
#include "api/review/review.hpp"
#include "api/routes/bulk_move.hpp"
#include "api/routes/bulk_twins.hpp"
#include "api/routes/transactions.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"

namespace api {
namespace {

constexpr std::string_view bulk_move_op = "allocation.move";
constexpr std::string_view bulk_renew_op = "allocation.renew";
constexpr std::size_t bulk_body_bytes_max = 640u << 10;  // operations_max ids with their times
constexpr std::size_t outdated_named_max = 5;  // the number of changed objects that an error names
// The maximum total size of the transaction's operations. Every operation holds a copy of the new
// values, and all operations must fit into one log entry.
constexpr std::size_t bulk_copies_bytes_max = 8u << 20;

// The fields that identify an object in the response.
struct BulkObject {
  std::string id;
  std::string title;
  std::string name;
  ipam::TimeMs updated_at = 0;
  ipam::Revision revision = {};
  std::string vrf = {};  // It is empty for a VLAN and for the default VRF.
};

// A previewed object that has changed since.
struct OutdatedObject {
  ipam::ObjectId id;
  std::string_view what;              // such as "was edited"
  std::optional<BulkObject> summary;  // absent if the object has ended
};

std::string bulk_range_title(const auto& object) {
  return ipam::to_string(object.first) +
         (object.last == object.first ? "" : "-" + ipam::to_string(object.last));
}
BulkObject bulk_summary(const ipam::Network& network) {
  return {ipam::to_string(network.id), ipam::to_string(network.prefix), network.description};
}
BulkObject bulk_summary(const ipam::Allocation& host) {
  std::string name = host.hostname;
  if (name.empty() && host.extras) name = host.extras->name;
  return {ipam::to_string(host.id), bulk_range_title(host), name.empty() ? host.description : name};
}
BulkObject bulk_summary(const ipam::Reservation& reservation) {
  return {ipam::to_string(reservation.id), bulk_range_title(reservation), reservation.reason};
}
BulkObject bulk_summary(const ipam::Vlan& vlan) {
  return {ipam::to_string(vlan.id), ipam::to_string(vlan.place()), vlan.name};
}
BulkObject bulk_version(const ipam::StateMachine& state, const auto& object) {
  BulkObject summary = bulk_summary(object);
  const ipam::Network* network = nullptr;
  if constexpr (requires { object.network_id; }) network = state.network(object.network_id);
  if constexpr (requires { object.prefix; }) network = state.network(object.id);
  if (network != nullptr && network->vrf != ipam::vrf_default)
    summary.vrf = state.vrf(network->vrf)->name;
  summary.updated_at = ipam::last_change_of(object);
  summary.revision = object.revision;
  return summary;
}

// The state of one bulk request: its selection, its change, and the objects found so far.
struct BulkChange {
  struct Verdict {
    ipam::Revision changed;  // This is the last change of the object or its network.
    bool is_match = false;
  };

  Caller caller;
  Filter filter;
  FilterReview review;
  bool has_ids = false;
  std::set<std::uint64_t> ids;  // the ids that the request lists or the scan has found
  std::map<std::uint64_t, ipam::TimeMs> previewed;  // the `updated_at` that the client saw, by id
  std::map<std::uint64_t, Verdict> verdicts;
  std::vector<OutdatedObject> outdated;
  bool only_lists = false;  // This is a dry run of an update that has nothing to change.
  // The operation to apply to each object, with a placeholder for the id.
  ipam::Operation operation;
  std::size_t operation_bytes = 0;
  std::vector<std::string> added_tags;
  std::vector<std::string> removed_tags;
  std::optional<std::uint64_t> expected_count;
  std::optional<HostMove> move;
  bool takes_twins = false;
  std::set<ipam::AllocationId> twins;  // These are selected only for their other halves.
  std::vector<BulkObject> matched;     // the objects in the transaction
  std::vector<ipam::Warning> warnings;
  NewVlans new_vlans;

  ipam::Revision revision;  // For a retry, this is the revision of the first request.
  bool is_update = false;
  std::optional<std::size_t> edited;  // The objects that an applied update has really changed.

  std::size_t operations_per_object() const { return move ? 2 : 1; }

  template <class Plan, class Object>
  bool sees(const Plan& plan, const Object& object) const {
    if constexpr (std::is_same_v<Object, ipam::Network>)
      if (!caller.may_see(object.vrf)) return false;
    if constexpr (requires { object.network_id; })
      if (caller.is_limited() && !caller.network(plan, object.network_id)) return false;
    return true;
  }

  // The transaction is built in one step. Once that step is spent, an object that has not changed
  // keeps its earlier verdict.
  template <class Plan, class Object>
  bool selects(const Plan& plan, const Object& object) {
    if (!sees(plan, object)) return false;
    if constexpr (std::is_same_v<Object, ipam::Allocation>)
      if (twins.contains(object.id)) return true;
    const auto verdict = [&](bool is_match) {
      ipam::Revision changed = object.revision;
      if constexpr (requires { object.network_id; })
        if (const ipam::Network* const network = plan.network(object.network_id))
          changed = std::max(changed, network->revision);
      return Verdict{changed, is_match};
    };
    const auto known = is_step_spent() ? verdicts.find(object.id.value()) : verdicts.end();
    if (known != verdicts.end() && known->second.changed == verdict(false).changed)
      return known->second.is_match;
    const bool is_match = filter.admits_in(plan, object);
    if (is_match || has_ids) verdicts[object.id.value()] = verdict(is_match);
    return is_match;
  }
};

// Runs one step of the scan, from the id `position`. Returns true if another step is needed.
template <class Object>
bool scan_bulk_step(BulkChange& change, Candidates& candidates, const ipam::PinnedView& plan,
                    std::uint64_t& position) {
  candidates.gather(plan.current(), plan.current());
  std::size_t visits = 0;
  bool is_paused = false;
  candidates.visit<Object>(plan.current(), plan, position, [&](const Object& object) {
    position = object.id.value();
    is_paused = is_step_over(visits++, list_visits_max) || candidates.ends_step(position);
    if (!is_paused && change.selects(plan, object)) change.ids.insert(position);
    return !is_paused && change.ids.size() <= ipam::operations_max;
  });
  return is_paused;
}

// Each overload returns a pointer or an optional, which is empty if there is no such object.
auto bulk_object(const ipam::StateMachine& state, ipam::NetworkId id) { return state.network(id); }
auto bulk_object(const ipam::StateMachine& state, ipam::AllocationId id) {
  return state.allocation(id);
}
auto bulk_object(const ipam::StateMachine& state, ipam::ReservationId id) {
  return state.reservation(id);
}
auto bulk_object(const ipam::StateMachine& state, ipam::VlanId id) {
  return state.catalog().vlan(id);
}

// Applies the filter to the objects that the request lists, in as many steps as that takes.
template <class Object>
Task<> check_bulk_ids(Steps& steps, BulkChange& change) {
  for (const std::uint64_t number : change.ids) {
    if (is_step_spent()) co_await steps.yield();
    const decltype(Object::id) id(number);
    if (const auto object = bulk_object(steps.state(), id)) change.selects(steps.state(), *object);
  }
}

template <class Object>
std::vector<std::string> retagged([[maybe_unused]] const Object& object,
                                  std::vector<std::string> tags, const BulkChange& change) {
  // Another spelling of the pool's tag would bring that tag back.
  if constexpr (std::is_same_v<Object, ipam::Reservation>)
    if (ipam::is_dhcp_pool(object) &&
        std::ranges::contains(change.removed_tags, ipam::dhcp_pool_tag))
      std::erase_if(tags, ipam::means_dhcp_pool);
  for (const std::string& tag : change.removed_tags) std::erase(tags, tag);
  for (const std::string& tag : change.added_tags)
    if (!std::ranges::contains(tags, tag)) tags.push_back(tag);
  return tags;
}

template <class Object>
ipam::Operation bulk_operation(const BulkChange& change, const Object& object) {
  ipam::Operation operation = change.operation;
  operation.if_revision = object.revision;
  const auto complete = [&](auto& command) {
    if constexpr (requires { command.id = object.id; }) command.id = object.id;
    if constexpr (requires { command.tags.has_value(); })
      if (!change.added_tags.empty() || !change.removed_tags.empty())
        command.tags = retagged(object, command.tags.value_or(object.tags), change);
  };
  std::visit(complete, operation.body);
  if constexpr (std::is_same_v<Object, ipam::Allocation>)
    if (auto* const edit = std::get_if<ipam::UpdateAllocation>(&operation.body);
        edit != nullptr && change.twins.contains(object.id))
      keep_values_of_address(*edit, object);
  return operation;
}

// Adds one operation to the transaction for each selected object. If the request lists an id that
// is not found, fails with that id. Previewed objects that have changed go to `change.outdated`.
template <class Object>
std::expected<void, std::string> add_bulk_operations(BulkChange& change,
                                                     const ipam::StateMachine& state,
                                                     ipam::Transaction& transaction) {
  for (const std::uint64_t number : change.ids) {
    const decltype(Object::id) id(number);
    const auto object = bulk_object(state, id);
    const bool is_selected = object && change.selects(state, *object);
    const auto seen = change.previewed.find(number);
    const bool is_previewed = seen != change.previewed.end();
    if (is_previewed && (!object || !change.sees(state, *object))) {
      const bool is_host = std::is_same_v<Object, ipam::Allocation>;
      change.outdated.push_back(
          {ipam::object_id_of(id), is_host ? "is no longer allocated" : "was deleted", {}});
    } else if (is_previewed && (!is_selected || seen->second != ipam::last_change_of(*object))) {
      change.outdated.push_back({ipam::object_id_of(id),
                                 is_selected ? "was edited" : "no longer matches the filter",
                                 bulk_summary(*object)});
    } else if (is_selected) {
      transaction.operations.push_back(bulk_operation(change, *object));
      change.matched.push_back(bulk_version(state, *object));
    } else if (change.has_ids && !change.only_lists) {
      return std::unexpected(ipam::to_string(id));
    }
  }
  return {};
}

struct BulkType {
  std::string_view name;
  // The name of the operation that removes an object, such as "delete" or "release".
  std::string_view ending;
  std::string_view id_prefix;
  ipam::Table table;
  Problem not_found;
  // The path of the list route for this type, such as "/networks". `where` accepts the filters of
  // that route. If the path is empty, the request must give ids.
  std::string_view list;
  decltype(&scan_bulk_step<ipam::Network>) scan_step;
  decltype(&check_bulk_ids<ipam::Network>) check_ids;
  decltype(&add_bulk_operations<ipam::Network>) add_operations;
};

constexpr BulkType bulk_types[] = {
    {"network", "delete", "net-", ipam::Table::networks, Problem::network_not_found, "/networks",
     scan_bulk_step<ipam::Network>, check_bulk_ids<ipam::Network>,
     add_bulk_operations<ipam::Network>},
    {"allocation", "release", "alloc-", ipam::Table::allocations, Problem::allocation_not_found,
     "/allocations", scan_bulk_step<ipam::Allocation>, check_bulk_ids<ipam::Allocation>,
     add_bulk_operations<ipam::Allocation>},
    {"reservation", "delete", "res-", ipam::Table::reservations, Problem::reservation_not_found,
     "/networks/{id}/reservations", scan_bulk_step<ipam::Reservation>,
     check_bulk_ids<ipam::Reservation>, add_bulk_operations<ipam::Reservation>},
    {"vlan", "delete", "vlan-", ipam::Table::vlans, Problem::vlan_not_found, "", nullptr,
     check_bulk_ids<ipam::Vlan>, add_bulk_operations<ipam::Vlan>},
};

const BulkType* read_bulk_type(Fields& fields, const std::string& op) {
  std::vector<std::string> known;
  for (const BulkType& type : bulk_types) {
    for (const std::string_view verb : {std::string_view("update"), type.ending})
      if (op == known.emplace_back(fmt::format("{}.{}", type.name, verb))) return &type;
    for (const std::string_view own : {bulk_move_op, bulk_renew_op})
      if (type.table == ipam::Table::allocations && op == known.emplace_back(own)) return &type;
  }
  fields.complain(Problem::invalid_field,
                  fmt::format("\"op\" must be one of: {}", fmt::join(known, ", ")));
  return nullptr;
}

// Reads `ids` or `previewed` into `change`.
void read_bulk_ids(Fields& fields, const BulkType& type, BulkChange& change) {
  change.has_ids = true;
  const boost::json::object* const previewed = fields.object("previewed");
  const std::string_view field = previewed != nullptr ? "previewed" : "ids";
  const auto add = [&](const std::string& text) {
    const auto number = text.starts_with(type.id_prefix)
                            ? parse_whole_number(text.substr(type.id_prefix.size()))
                            : std::nullopt;
    if (number)
      change.ids.insert(*number);
    else
      fields.complain(Problem::invalid_field,
                      fmt::format("{} must have {} ids such as {}1, not {}", field, type.name,
                                  type.id_prefix, quoted(text)));
    return number;
  };
  for (const std::string& text : fields.texts("ids", ipam::operations_max)) add(text);
  if (previewed != nullptr)
    for (const auto& member : *previewed) {
      const std::string id(member.key());
      const auto number = add(id);
      if (!number) break;
      const boost::json::string* const text = member.value().if_string();
      const auto time = text != nullptr ? ipam::parse_rfc3339(std::string(*text)) : std::nullopt;
      if (time) change.previewed[*number] = *time;
      else
        fields.complain(Problem::invalid_field,
                        fmt::format("previewed must give {} its updated_at from the dry run, such "
                                    "as 2024-01-15T10:30:00Z", id));
    }
  if (change.ids.empty())
    fields.complain(Problem::invalid_field, fmt::format("{} must not be empty", field));
}

// Reads `where` into `change`. Fails if it is invalid.
Refusable<> read_bulk_filter(Fields& fields, const BulkType& type, BulkChange& change) {
  std::vector<std::string_view> known;
  if (type.table == ipam::Table::reservations) known = {"network_id", "vrf", "within"};
  for (const Route& route : route_table())
    if (route.method == http::Method::get && route.pattern == type.list)
      known.append_range(route.filters);
  const Query query(read_where(fields, known));
  if (fields.problem()) return std::unexpected(*fields.problem());
  change.review = {change.caller, query.pairs(), {types_in_table(type.table), type.table}, true};
  return {};
}

// Reads the operation and its fields into `change`. Fails if they are invalid.
Refusable<> read_bulk_operation(Fields& fields, const std::string& op, const BulkType& type,
                                BulkChange& change) {
  change.added_tags = fields.tags("add_tags");
  change.removed_tags = fields.tags("remove_tags");
  const boost::json::object* const set = fields.object("set");
  boost::json::object object = set != nullptr ? *set : boost::json::object();
  for (const char* const name : {"op", "id", "fence", "cidr", "vrf", "where", "dry_run"})
    if (object.contains(name))
      fields.complain(Problem::invalid_field,
                      fmt::format("{} cannot be set in a bulk change", name));
  const bool changes_tags = !change.added_tags.empty() || !change.removed_tags.empty();
  if (change.is_update && object.empty() && !changes_tags && !change.only_lists)
    fields.complain(Problem::invalid_field, op + " needs set, add_tags or remove_tags");
  if (!change.is_update && changes_tags)
    fields.complain(Problem::invalid_field, op + " cannot add or remove tags");
  change.takes_twins = fields.boolean("whole_host").value_or(false);
  if (change.takes_twins && type.table != ipam::Table::allocations)
    fields.refuse("whole_host", "whole_host can be used only with allocations");
  change.move = HostMove::read(fields, op == bulk_move_op);
  if (change.move && !object.empty()) fields.refuse("set", op + " cannot set fields");
  if (fields.problem()) return std::unexpected(*fields.problem());
  change.review.edited = EditedValues(object, change.added_tags);
  change.operation_bytes = boost::json::serialize(object).size();
  if (change.only_lists) return {};
  object["op"] = change.move ? "allocation.release" : op;
  object["id"] = fmt::format("{}1", type.id_prefix);
  boost::json::value value(std::move(object));
  auto operation = read_operation(value);
  if (!operation) return std::unexpected(operation.error());
  change.operation = *std::move(operation);
  return {};
}

// Replaces the releases with the operations of a move.
Refusable<> add_host_moves(BulkChange& change, const HostMove& move, const View& view,
                           ipam::Transaction& transaction) {
  std::vector<ipam::Allocation> hosts;
  hosts.reserve(transaction.operations.size());
  for (const ipam::Operation& release : transaction.operations)
    hosts.push_back(view.state.allocation(std::get<ipam::Release>(release.body).id).value());
  TRY(transaction, move.transaction_for(view.state, change.caller, view.version, hosts));
  change.matched.clear();
  for (const ipam::Allocation& host : hosts)
    change.matched.push_back(bulk_version(view.state, host));
  return {};
}

// A confirmed request changes only the twins that its preview has listed.
Refusable<> select_twins(BulkChange& change, const ipam::StateMachine& state) {
  std::set<ipam::AllocationId> selected;
  for (const std::uint64_t number : change.ids)
    if (const auto host = state.allocation(ipam::AllocationId(number));
        host && change.selects(state, *host))
      selected.insert(host->id);
  TRY(change.twins, twins_of_selection(state, selected, change.warnings));
  if (change.previewed.empty())
    for (const ipam::AllocationId id : change.twins) change.ids.insert(id.value());
  return {};
}

using SilentHosts = std::map<ipam::Address, ipam::Address>;  // the first and last address of each

// Names the hosts that lie below or above all answers of the network's newest `day`.
void warn_of_unreached_hosts(BulkChange& change, const ipam::StateMachine& state,
                             const ipam::Network& network, ipam::Day day,
                             const SilentHosts& hosts) {
  ipam::AddressRange answers{network.prefix.last(), network.prefix.base};
  state.visit_observations(network.vrf, network.prefix.base, [&](const ipam::Observation& seen) {
    if (!network.prefix.contains(seen.address)) return false;
    if (seen.last_scanned() < day) return true;
    answers = {std::min(answers.first, seen.address), seen.address};
    return seen.address < hosts.rbegin()->first;
  });
  for (const auto& [begin, end] : {std::pair(hosts.begin(), hosts.lower_bound(answers.first)),
                                   std::pair(hosts.upper_bound(answers.last), hosts.end())})
    if (begin != end)
      change.warnings.push_back(fmt::format(
          "The last scan may not have reached {}, because no address beyond that answered. Before "
          "you release hosts for being silent, scan all of {}.",
          bulk_range_title(ipam::AddressRange{begin->first, std::prev(end)->second}),
          ipam::to_string(network.prefix)));
}

// Observations do not say which addresses were probed, so a partial scan that was not marked as
// such makes live hosts silent. This also looks at releases by id, because the web UI sends the ids
// that its filter found.
void warn_of_partial_scans(BulkChange& change, const ipam::StateMachine& state,
                           const ipam::Transaction& releases) {
  if (state.observation_count() == 0) return;
  NetworkScans scans(state);
  std::map<ipam::NetworkId, SilentHosts> silent;
  for (const ipam::Operation& release : releases.operations) {
    const auto host = state.allocation(std::get<ipam::Release>(release.body).id).value();
    const auto found = scans.finding_of(host);
    if (found && is_unanswered(found->second) &&
        (found->second == FindingStatus::stale || scans.was_scanned_after(host)))
      silent[host.network_id].emplace(host.first, host.last);
  }
  for (const auto& [id, hosts] : silent) {
    const ipam::Network& network = *state.network(id);
    warn_of_unreached_hosts(change, state, network, scans.newest_day(network).value(), hosts);
  }
}

// Writes the `objects` array of the response. Only a dry run includes ids and titles, because the
// retry of a real change may match different objects. The new addresses of a move come from the
// stored outcome, so a retry gets the same addresses.
void write_bulk_objects(JsonWriter& json, const BulkChange& change, std::size_t count,
                        std::span<const ipam::Outcome> outcomes, bool dry_run) {
  json.key("objects");
  json.begin_array();
  for (std::size_t i = 0; i < count; ++i) {
    json.begin_object();
    if (dry_run) {
      json.text("id", change.matched.at(i).id);
      json.text("title", change.matched.at(i).title);
      if (!change.matched.at(i).vrf.empty()) json.text("vrf", change.matched.at(i).vrf);
    }
    const auto* const moved =
        change.move ? &std::get<ipam::Allocation>(outcomes[2 * i]) : nullptr;
    json.text("name", moved != nullptr ? bulk_summary(*moved).name : change.matched.at(i).name);
    if (moved != nullptr) {
      json.id("new_id", moved->id);
      json.address("new_ip", moved->first);
    }
    if (dry_run) {
      json.moment("updated_at", change.matched.at(i).updated_at);
      json.count("revision", change.matched.at(i).revision.value());
    }
    json.end_object();
  }
  json.end_array();
}

http::Response bulk_report(const BulkChange& change, std::span<const ipam::Outcome> outcomes,
                           bool dry_run) {
  const std::size_t count = change.only_lists ? change.matched.size()
                                              : outcomes.size() / change.operations_per_object();
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.count("count", count);
  if (!dry_run && (count == 0 || !change.is_update)) json.count("changed", count);
  else if (change.edited) json.count("changed", std::min(count, *change.edited));
  if (dry_run || count == 0) json.null("revision");
  else json.count("revision", change.revision.value());
  if (dry_run) {
    json.key("ids");
    json.begin_array();
    for (const BulkObject& object : change.matched) json.text(object.id);
    json.end_array();
    change.new_vlans.write(json);
  }
  if (dry_run || change.move) write_bulk_objects(json, change, count, outcomes, dry_run);
  json.end_object();
  http::Response response = json_response(200, std::move(body));
  add_warnings(response, change.warnings);
  return response;
}

// Returns the 412 that names the first of the previewed objects that have changed.
http::Response outdated_preview(const BulkChange& change) {
  std::vector<std::string> parts;
  for (const auto& [id, what, summary] : change.outdated) {
    if (parts.size() == outdated_named_max) {
      parts.push_back(fmt::format("and {} more changed", change.outdated.size() - parts.size()));
      break;
    }
    std::string name = summary ? summary->title : ipam::to_string(id);
    if (summary && !summary->name.empty()) name += fmt::format(" ({})", summary->name);
    parts.push_back(fmt::format("{} {}", name, what));
  }
  return problem(Problem::precondition_failed,
                 fmt::format("nothing was changed, because the preview is out of date: {}. Check "
                             "a new preview and confirm again", fmt::join(parts, ", ")));
}

// Looks up the previewed versions of the objects that have ended, so that an error can name them.
Task<> name_ended_objects(Steps& steps, BulkChange& change) {
  for (std::size_t i = 0; i < std::min(change.outdated.size(), outdated_named_max); ++i) {
    OutdatedObject& ended = change.outdated[i];
    if (ended.summary || ended.id.number >= ipam::number_max) continue;
    const ipam::RevisionQuery when{change.previewed.at(ended.id.number)};
    const auto known = co_await steps.ask<ipam::KnownRevision>(when);
    ipam::ChangesQuery query;
    query.objects.emplace_back(ended.id,
                               std::max({known.revision, known.oldest, ipam::Revision(1)}));
    const auto found = co_await steps.ask<ipam::ObjectChanges>(query);
    const ipam::ObjectChange& version = found.changes.at(0);
    if (!version.after || (change.caller.is_limited() && !change.caller.may_see(version.vrf_after)))
      continue;
    std::visit(
        [&ended](const auto& object) {
          if constexpr (requires { bulk_summary(object); }) ended.summary = bulk_summary(object);
        },
        *version.after);
  }
}

// Builds the transaction in `command`. Returns a response for the client if there is nothing to
// propose.
Refusable<> prepare_bulk(BulkChange& change, const BulkType& type, bool dry_run, const View& view,
                         ipam::Command& command) {
  const ipam::StateMachine& state = view.state;
  for (const ipam::Warning& warning : change.warnings)
    if (warning.reason == unknown_exclusion_reason && !change.ids.empty())
      return std::unexpected(problem(
          Problem::invalid_parameter,
          fmt::format("nothing was changed. {} {}", warning.text, standing_exception_advice)));
  if (change.takes_twins && change.ids.size() <= ipam::operations_max)
    TRY_VOID(select_twins(change, state));
  const std::size_t count_max = std::min(ipam::operations_max / change.operations_per_object(),
                                         bulk_copies_bytes_max / change.operation_bytes);
  if (change.ids.size() > count_max)
    return std::unexpected(
        problem(Problem::too_much_to_move,
                fmt::format("more than {} {}s match, which is more than one transaction can "
                            "change. Nothing was changed. Use a narrower filter, such as "
                            "within, and send several requests",
                            count_max, type.name)));
  ipam::Transaction transaction;
  if (const auto added = type.add_operations(change, state, transaction); !added)
    return std::unexpected(
        problem(type.not_found,
                fmt::format("{} not found: {}. Nothing was changed", type.name, added.error())));
  if (!change.outdated.empty()) return std::unexpected(outdated_preview(change));
  const std::size_t count = transaction.operations.size();
  if (change.expected_count && *change.expected_count != count)
    return std::unexpected(
        problem_with(Problem::precondition_failed,
                     fmt::format("the number of matching {}s is {}, not {} as expected. Nothing "
                                 "was changed. Check the filter and try again",
                                 type.name, count, *change.expected_count),
                     "count", count));
  if (count == 0 || change.only_lists) return std::unexpected(bulk_report(change, {}, dry_run));
  if (change.move) TRY_VOID(add_host_moves(change, *change.move, view, transaction));
  if (!change.move && std::holds_alternative<ipam::Release>(change.operation.body))
    warn_of_partial_scans(change, state, transaction);
  if (dry_run) change.new_vlans = NewVlans(state, change.caller, transaction);
  transaction.omits_results = !change.move;
  command.body = std::move(transaction);
  return {};
}

// Builds the response from the outcome, because a retry may match different objects than the first
// request.
http::Response render_bulk(const BulkChange& change, bool dry_run, const ipam::Outcome& outcome) {
  if (const auto* const outcomes = std::get_if<ipam::Outcomes>(&outcome))
    return bulk_report(change, outcomes->of_operations, dry_run);
  ipam::Error error = std::get<ipam::Error>(outcome);
  if (error.code == ipam::ErrorCode::precondition_failed)
    return problem(Problem::precondition_failed,
                   "another client changed one of the objects at the same time. Nothing was "
                   "changed. Try again");
  if (change.move)
    return refusal_of_move(std::move(error), [&change](std::size_t host) {
      return host < change.matched.size() ? change.matched[host].title : std::string();
    });
  error.operation.reset();
  return problem(error);
}

// Collects the ids of the objects that match the filter.
Task<> scan_for_bulk(Steps& steps, BulkChange& change, const BulkType& type) {
  ASSERT(type.scan_step != nullptr);
  const PinnedPlan plan(steps);
  change.filter.resolve(plan.current());
  Candidates candidates(type.table, change.filter, change.caller.vrfs);
  std::uint64_t position = 1;
  while (type.scan_step(change, candidates, plan, position)) co_await steps.yield();
}

// The outcome of an update does not tell which objects have changed, but their revisions do.
std::size_t count_edited_objects(const ipam::StateMachine& state, const BulkChange& change) {
  const auto is_edited = [&state](const BulkObject& before) {
    const auto now = state.find(ipam::parse_object_id(before.id).value());
    return !now || ipam::revision_of(*now) != before.revision;
  };
  return static_cast<std::size_t>(std::ranges::count_if(change.matched, is_edited));
}

// A retry may match other objects, so it counts the audit entries of the first request.
Task<> count_audited_edits(Steps& steps, BulkChange& change, const BulkType& type) {
  ipam::AuditQuery query{.limit = list_visits_max, .revision = change.revision};
  query.action = fmt::format("{}_updated", type.name);
  std::set<std::string> ids;
  while (change.revision > steps.state().counters().audit_cut.revision) {
    const auto entries = co_await read_written_entries(steps, query);
    if (!entries) co_return;
    for (const ipam::AuditEntry& entry : *entries) ids.insert(entry.resource);
    if (entries->size() < query.limit) {
      change.edited = ids.size();
      co_return;
    }
    query.before = entries->back().id;
  }
}

Task<http::Response> run_bulk(Steps& steps, Write& write, BulkChange& change,
                              const BulkType& type) {
  // The filter is parsed here, because its meaning depends on the custom fields. A retry gets its
  // first response even if such a field has since been deleted.
  auto filter = read_filter(change.review.pairs, &steps.state().catalog(), type.table);
  if (!filter && !steps.state().has_key(write.command, steps.view().version))
    co_await steps.refuse(filter.error());
  if (filter) change.filter = *std::move(filter);
  else write.early_response = filter.error();
  if (!write.early_response) {
    if (change.has_ids) {
      change.filter.resolve(steps.state());
      if (!change.filter.is_empty()) co_await type.check_ids(steps, change);
    } else {
      co_await scan_for_bulk(steps, change, type);
    }
    // A client that selects rows of a filtered list checks them with such a listing first.
    if (!change.has_ids || (change.only_lists && !change.filter.is_empty())) {
      change.review.has_matches = !change.ids.empty();
      change.warnings = co_await filter_warnings(steps, change.review);
    }
    write.early_response =
        refusal_in(prepare_bulk(change, type, write.is_dry_run, steps.view(), write.command));
  }
  if (!change.outdated.empty()) {
    co_await name_ended_objects(steps, change);
    write.early_response = outdated_preview(change);
  }
  const Decided* const decided = co_await propose(steps, write);
  if (decided->replayed) change.warnings.clear();  // They describe the state after the change.
  change.revision = decided->replayed ? decided->first_revision : decided->revision;
  if (change.is_update && !write.is_dry_run &&
      std::holds_alternative<ipam::Outcomes>(decided->outcome)) {
    if (decided->replayed) co_await count_audited_edits(steps, change, type);
    else change.edited = count_edited_objects(steps.state(), change);
  }
  co_return render_bulk(change, write.is_dry_run, decided->outcome);
}

Body change_in_bulk(const Call& call) {
  Fields& fields = call.fields();
  const auto change = std::make_shared<BulkChange>();
  change->caller = call.caller;
  change->expected_count = fields.whole_number("expected_count", ipam::operations_max);
  const std::string op = fields.unchecked_text("op").value_or("");
  const BulkType* const type = read_bulk_type(fields, op);
  change->is_update = op.ends_with(".update");
  change->only_lists = call.is_dry_run && change->is_update && !fields.has("set") &&
                       !fields.has("add_tags") && !fields.has("remove_tags");
  const bool has_ids = fields.has("ids") || fields.has("previewed");
  if (fields.has("ids") && fields.has("previewed"))
    fields.complain(Problem::invalid_field, "give either ids or previewed, not both");
  if (fields.has("where") ? fields.has("ids") && !change->only_lists : !has_ids)
    fields.complain(Problem::invalid_field, "give either where or ids to select the objects");
  if (type != nullptr && type->list.empty()) {
    if (fields.has("where"))
      fields.complain(Problem::invalid_field, "VLANs must be selected with ids, not with where");
    if (call.caller.is_limited())
      fields.complain(Problem::forbidden, "a token that is limited to VRFs cannot change VLANs");
  }
  if (const auto& refusal = fields.problem()) return Answer{*refusal};
  ASSERT(type != nullptr);
  if (has_ids) read_bulk_ids(fields, *type, *change);
  if (fields.has("where"))
    if (auto checked = read_bulk_filter(fields, *type, *change); !checked)
      return Answer{checked.error()};
  if (auto checked = read_bulk_operation(fields, op, *type, *change); !checked)
    return Answer{checked.error()};
  const auto run = [change, type](Steps& steps, Write& write) {
    return run_bulk(steps, write, *change, *type);
  };
  return Write{{.body = ipam::Transaction()}, {}, run};
}

}  // namespace

Routes bulk_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/bulk",
       .handler = change_in_bulk,
       .access = for_allocators,
       .traits = Trait::plan_write,
       .body = {required("op"), in_example("where"), "ids", "set", in_example("add_tags"),
                "remove_tags", "expected_count", "previewed", "network_id", "keep_offset", "ip",
                "force", "from", "whole_host"},
       .body_bytes_max = bulk_body_bytes_max,
       .networks = {.in_field = "network_id", .in_where = true},
       .group = "bulk",
       .summary = "Update, move, renew, release or delete everything that matches a filter",
       .returns = "BulkReport",
       .problems = {invalid_field, unknown_field, invalid_parameter, invalid_argument,
                    network_not_found, allocation_not_found, reservation_not_found, vlan_not_found,
                    too_much_to_move, precondition_failed, no_twin_network, hostname_in_use}},
  };
}

}  // namespace api
