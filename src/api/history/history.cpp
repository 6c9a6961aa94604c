// GET /history: the audit entries, newest first, with the old and new values of their objects.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <span>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/history/object_changes.hpp"
#include "api/query/pages.hpp"
#include "api/steps/reading.hpp"

namespace api {
namespace {

constexpr std::uint64_t history_page_default = 100;
constexpr std::uint64_t history_page_max = 1000;
// One query looks at this many entries if no index helps, which takes a few milliseconds.
constexpr std::uint64_t history_window = 10000;

struct HistoryFilter {
  std::optional<ipam::ObjectId> object;
  std::optional<ipam::Prefix> prefix;  // An address is a prefix of full length.
  std::optional<ipam::VrfReference> vrf;
  std::optional<std::string> actor;
  std::optional<ipam::Revision> revision;

  bool is_of_network() const { return object && object->kind == ipam::ObjectKind::network; }
};

// The text with which every address in the prefix begins. It may be empty.
std::string common_text(const ipam::Prefix& prefix) {
  const bool is_ipv4 = prefix.base.family == ipam::Family::ipv4;
  const int width = ipam::bits_of(prefix.base.family), part_bits = is_ipv4 ? 8 : 16;
  std::string text;
  for (int end = part_bits; end <= prefix.length && end < width; end += part_bits) {
    const auto part =
        static_cast<unsigned>(prefix.base.value >> (width - end)) & ((1u << part_bits) - 1);
    if (!is_ipv4 && part == 0) break;  // Zero groups may be left out.
    text += is_ipv4 ? fmt::format("{}.", part) : fmt::format("{:x}:", part);
  }
  return text;
}

bool touches_prefix(const ipam::PlanObject& object, const ipam::Prefix& prefix) {
  return std::visit(
      [&](const auto& one) {
        if constexpr (requires { one.prefix; })
          return prefix.contains(one.prefix);
        else if constexpr (requires { one.first; })
          return one.first <= prefix.last() && prefix.base <= one.last;
        else
          return false;
      },
      object);
}

// Audit entries and old versions never change, so the page is consistent while writes continue.
class HistoryPage {
 public:
  HistoryPage(HistoryFilter filter, std::uint64_t limit, const Call& call)
      : filter_(std::move(filter)), limit_(limit), request_(call.request), caller_(call.caller) {}

  // Reads the page of the entries that are older than `before`.
  Reading<http::Response> read(Steps& steps, ipam::AuditId before) {
    if (auto refusal = find_vrf(steps.state())) co_return *std::move(refusal);
    const ipam::Revision revision = steps.view().applied;
    const ipam::Counters counters = steps.state().counters();
    const ipam::AuditId oldest = counters.audit_cut.id + 1;
    before = std::min(before, ipam::AuditId(counters.next_audit));
    if (filter_.is_of_network() && filter_.object->number >= counters.next_network) before = oldest;
    while (before > oldest) {
      const ipam::AuditQuery query = entries_query(steps.state(), oldest, before);
      const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      const bool is_query_exhausted = query.places ? entries.empty() : entries.size() < query.limit;
      before = is_query_exhausted ? query.from : entries.back().id;
      if (entries.empty()) continue;
      const ipam::ChangesQuery objects = versions_query(entries);
      const auto versions = co_await steps.ask<ipam::ObjectChanges>(objects);
      if (!add_matching(entries, versions)) break;
    }
    co_return page(revision);
  }

 private:
  std::optional<http::Response> find_vrf(const ipam::StateMachine& state) {
    if (!filter_.vrf) return std::nullopt;
    const ipam::Vrf* const vrf = state.vrf(*filter_.vrf);
    if (vrf == nullptr || !caller_.may_see(vrf->id)) return vrf_not_found(*filter_.vrf);
    vrf_ = vrf->id;
    return std::nullopt;
  }

  std::optional<ipam::AuditPlacesQuery> places(const ipam::StateMachine& state) const {
    ipam::AuditPlacesQuery places{.prefix = filter_.prefix};
    if (filter_.prefix && filter_.prefix->base == filter_.prefix->last())
      for (const ipam::Allocation& holder : state.allocations_holding(filter_.prefix->base))
        places.held_by.push_back(holder.id);
    if (filter_.object) places.network = ipam::NetworkId(filter_.object->number);
    places.vrfs = vrf_ ? std::vector{vrf_} : caller_.vrfs;
    if (!places.prefix && !places.network && places.vrfs.empty()) return std::nullopt;
    return places;
  }

  ipam::AuditQuery entries_query(const ipam::StateMachine& state, ipam::AuditId oldest,
                                 ipam::AuditId before) const {
    ipam::AuditQuery query{.limit = list_objects_max, .before = before, .from = oldest};
    query.revision = filter_.revision;
    if (filter_.prefix) query.address_text = common_text(*filter_.prefix);
    if (filter_.object && !filter_.is_of_network()) query.resource = to_string(*filter_.object);
    if (!query.resource && !query.revision) query.places = places(state);
    if (!query.places) query.actor = filter_.actor;
    const bool has_index = query.resource || query.revision || query.places;
    if (!has_index && before.value() >= oldest.value() + history_window)
      query.from = before - history_window;
    return query;
  }

  static ipam::ChangesQuery versions_query(std::span<const ipam::AuditEntry> entries) {
    ASSERT(entries.size() <= list_objects_max);
    ipam::ChangesQuery query;
    for (const ipam::AuditEntry& entry : entries)
      if (const auto id = ipam::parse_object_id(entry.resource))
        query.objects.emplace_back(*id, entry.revision);
    return query;
  }

  bool matches(const std::optional<ipam::ObjectId>& id, const ipam::ObjectChange& change) const {
    const auto either = [&](const auto& holds) {
      return (change.before && holds(*change.before)) || (change.after && holds(*change.after));
    };
    const auto is_in_network = [&](const ipam::PlanObject& object) {
      return ipam::container_of(object) == filter_.object;
    };
    const auto is_in_prefix = [&](const ipam::PlanObject& object) {
      return filter_.prefix && touches_prefix(object, *filter_.prefix);
    };
    return may_see_change(caller_, change) &&
           (!vrf_ || change.vrf_before == vrf_ || change.vrf_after == vrf_) &&
           (!filter_.object || id == filter_.object || either(is_in_network)) &&
           (!filter_.prefix || either(is_in_prefix));
  }

  // Returns false if the page is complete.
  bool add_matching(std::span<const ipam::AuditEntry> entries,
                    const ipam::ObjectChanges& versions) {
    auto next_change = versions.changes.begin();
    for (const ipam::AuditEntry& entry : entries) {
      const auto id = ipam::parse_object_id(entry.resource);
      ipam::ObjectChange change = id ? *next_change++ : ipam::ObjectChange();
      if (matches(id, change) && filter_.actor.value_or(entry.user) == entry.user) {
        has_more_ = count_ == limit_;
        if (has_more_) return false;
        add_default_vrf(change);
        add_item(entry, id, change, has_both_versions(entry, change, versions));
      }
      // Nothing happened in a network before it was created.
      if (id == filter_.object && entry.action == "network_created") return false;
    }
    return true;
  }

  void add_item(const ipam::AuditEntry& entry, const std::optional<ipam::ObjectId>& id,
                const ipam::ObjectChange& change, bool is_known) {
    if (count_++ > 0) items_ += ',';
    last_shown_ = entry.id;
    JsonWriter json(items_);
    json.begin_object();
    json.count("revision", entry.revision.value());
    json.moment("timestamp", entry.timestamp);
    json.text("user", entry.user);
    json.text("action", entry.action);
    json.text("resource", entry.resource);
    if (id) json.text("kind", to_string(id->kind));
    if (const auto& object = change.after ? change.after : change.before)
      json.text("name", ipam::display_name(*object));
    // The sentence may name another VRF.
    if (!caller_.is_limited()) json.text("details", entry.details);
    json.key("changes");
    if (!is_known)
      json.null();
    else if (is_threshold_action(entry.action) || entry.action == ipam::restored_action)
      write_changed_fields(json, {});
    else
      write_changed_fields(json, change);
    json.boolean("undoable", is_known && is_undoable_action(entry.action));
    json.end_object();
  }

  http::Response page(ipam::Revision revision) const {
    http::Response response = list_head(revision);
    response.body = "[" + items_ + "]";
    if (has_more_)
      response.headers.push_back(next_page_link(request_, ipam::to_string(last_shown_)));
    return response;
  }

  const HistoryFilter filter_;
  const std::uint64_t limit_;
  const http::Request request_;
  const Caller caller_;
  ipam::VrfId vrf_;
  bool has_more_ = false;
  ipam::AuditId last_shown_;
  std::uint64_t count_ = 0;
  std::string items_;
};

base::Result<HistoryFilter, http::Response> read_history_filter(const Query& query) {
  HistoryFilter filter;
  filter.actor = query.text("actor");
  if (const std::string* vrf = query.find("vrf")) filter.vrf = parse_vrf(*vrf);
  if (const std::string* resource = query.find("resource")) {
    filter.object = ipam::parse_object_id(*resource);
    if (!filter.object || filter.object->number > ipam::number_max)
      return base::fail(invalid_parameter(fmt::format(
          "resource must be an id such as net-1 or alloc-7, not {}", quoted(*resource))));
  }
  if (const std::string* within = query.find("within")) {
    const auto prefix = parse_cidr_or_address(*within);
    if (!prefix) return base::fail(invalid_cidr(prefix.error()));
    filter.prefix = *prefix;
  }
  if (const std::string* ip = query.find("ip")) {
    const auto address = ipam::parse_address(*ip);
    if (!address)
      return base::fail(
          invalid_parameter(fmt::format("ip must be an IP address, not {}", quoted(*ip))));
    if (filter.prefix) return base::fail(invalid_parameter("give either ip or within, not both"));
    filter.prefix = ipam::Prefix{*address, ipam::bits_of(address->family)};
  }
  const auto revision = query.whole_number("revision", ipam::number_max, 0);
  if (!revision) return base::fail(revision.error());
  if (*revision != 0) filter.revision = ipam::Revision(*revision);
  return filter;
}

Body list_history(const Call& call) {
  const auto limit = call.query.whole_number("limit", history_page_max, history_page_default);
  if (!limit) return Answer{limit.error()};
  auto filter = read_history_filter(call.query);
  if (!filter) return Answer{filter.error()};
  ipam::AuditId before(ipam::number_max);
  if (const std::string* cursor = call.query.find("cursor")) {
    const auto id = ipam::parse_audit_id(*cursor);
    if (!id) return Answer{invalid_cursor(*cursor)};
    before = *id;
  }
  const auto page = std::make_shared<HistoryPage>(std::move(filter).value(), *limit, call);
  return ReadList{call.consistency,
                  make_reader([page, before](Steps& steps) { return page->read(steps, before); })};
}

}  // namespace

Routes history_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/history",
       .handler = list_history,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"limit", "cursor", "resource", "ip", "within", "vrf", "actor", "revision"},
       .group = "changes",
       .summary = "List changes with their old and new values, newest first",
       .returns = "[]HistoryItem",
       .problems = {invalid_parameter, invalid_cidr, vrf_not_found}},
  };
}

}  // namespace api
