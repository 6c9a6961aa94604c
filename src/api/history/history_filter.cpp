#include "api/history/history_filter.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/filter/matching.hpp"
#include "api/filter/spellings.hpp"
#include "api/history/object_changes.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "base/unicode.hpp"
#include "ipam/gap.hpp"
#include "ipam/model/records/audit_actions.hpp"

namespace api {
namespace {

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

bool has_wanted_labels(const Filter& labels, const std::optional<ipam::PlanObject>& object,
                       const std::optional<ipam::Network>& network) {
  const auto admits = [&](const auto& one) {
    return labels.admits(Subject{&one, network ? &*network : nullptr});
  };
  return object && std::visit(admits, *object);
}

Refusable<> read_history_place(const Query& query, HistoryFilter& filter) {
  if (const std::string* vrf = query.find("vrf")) filter.vrf_reference = parse_vrf(*vrf);
  const auto with_shared = query.boolean("shared");
  if (!with_shared) return std::unexpected(with_shared.error());
  if (*with_shared && !filter.vrf_reference)
    return std::unexpected(invalid_parameter("shared needs vrf"));
  filter.with_shared = *with_shared;
  if (const std::string* resource = query.find("resource")) {
    filter.object = ipam::parse_object_id(*resource);
    if (!filter.object || filter.object->number > ipam::number_max)
      return std::unexpected(invalid_parameter(fmt::format(
          "resource must be an id such as net-1 or alloc-7, not {}", quoted(*resource))));
  }
  const auto is_of_host = query.boolean("host");
  if (!is_of_host) return std::unexpected(is_of_host.error());
  if (*is_of_host && (!filter.object || filter.object->kind != ipam::ObjectKind::allocation))
    return std::unexpected(
        invalid_parameter("host needs a resource that is an allocation, such as alloc-7"));
  filter.is_of_host = *is_of_host;
  if (const std::string* within = query.find("within")) {
    const auto prefix = parse_cidr_or_address(*within);
    if (!prefix) return std::unexpected(invalid_cidr(prefix.error()));
    filter.prefix = *prefix;
  }
  if (const std::string* ip = query.find("ip")) {
    const auto address = ipam::parse_address(*ip);
    if (!address)
      return std::unexpected(
          invalid_parameter(fmt::format("ip must be an IP address, not {}", quoted(*ip))));
    if (filter.prefix)
      return std::unexpected(invalid_parameter("give either ip or within, not both"));
    filter.prefix = ipam::Prefix{*address, ipam::bits_of(address->family)};
  }
  const auto with_enclosing = query.boolean("enclosing");
  if (!with_enclosing) return std::unexpected(with_enclosing.error());
  if (*with_enclosing && !filter.prefix)
    return std::unexpected(invalid_parameter("enclosing needs ip or within"));
  filter.with_enclosing = *with_enclosing;
  return {};
}

Refusable<> read_history_actions(const Query& query, HistoryFilter& filter) {
  for (const std::string& list : query.all("action"))
    for (const std::string_view action : base::split(list, ",")) {
      if (!ipam::is_audit_action(action))
        return std::unexpected(
            invalid_parameter(fmt::format("unknown action {}; known actions: {}", quoted(action),
                                          fmt::join(ipam::audit_actions, ", "))));
      if (!std::ranges::contains(filter.actions, action)) filter.actions.emplace_back(action);
    }
  return {};
}

}  // namespace

std::expected<HistoryFilter, http::Response> HistoryFilter::read(const Query& query,
                                                                 const Caller& caller) {
  HistoryFilter filter;
  filter.caller = caller;
  filter.actor = query.text("actor");
  filter.message_texts = folded_spellings(query.text("q").value_or(""));
  std::erase(filter.message_texts, "");
  TRY_VOID(read_history_place(query, filter));
  TRY_VOID(read_history_actions(query, filter));
  TRY(const auto revision, query.whole_number("revision", ipam::number_max, 0));
  if (revision != 0) filter.revision = ipam::Revision(revision);
  Query::Pairs pairs = query.pairs();
  std::erase_if(pairs, [](const auto& one) {
    return one.first != ipam::site_key && one.first != ipam::tenant_key;
  });
  auto labels = read_filter(pairs, nullptr);
  if (!labels) return std::unexpected(labels.error());
  filter.labels = *std::move(labels);
  return filter;
}

Refusable<> HistoryFilter::resolve(const ipam::StateMachine& state) {
  labels.resolve(state);
  if (!vrf_reference) return {};
  const ipam::Vrf* const found = state.vrf(*vrf_reference);
  if (found == nullptr || !caller.may_see(found->id))
    return std::unexpected(vrf_not_found(*vrf_reference));
  vrf = found->id;
  return {};
}

bool HistoryFilter::is_about_object(const HistoryEntry& entry) const {
  return entry.id == object || (entry.id && entry.id->kind == ipam::ObjectKind::allocation &&
                                host.contains(ipam::AllocationId(entry.id->number)));
}

bool HistoryFilter::is_in_vrf(const HistoryEntry& entry) const {
  const ipam::ObjectChange& change = entry.change;
  if (!vrf || change.vrf_before == vrf || change.vrf_after == vrf) return true;
  if (!with_shared || change.vrf_before || change.vrf_after) return false;
  if (!entry.id) return true;
  const ipam::ObjectKind kind = entry.id->kind;
  if (kind == ipam::ObjectKind::vrf) return entry.id->number == vrf.value();
  return !entry.is_known ||
         (kind != ipam::ObjectKind::network && kind != ipam::ObjectKind::allocation &&
          kind != ipam::ObjectKind::reservation);
}

bool HistoryFilter::may_match(const HistoryEntry& entry) const {
  const ipam::AuditEntry& audit = entry.audit;
  return (!actor || *actor == audit.user) && among(actions, audit.action) &&
         (!object || is_about_object(entry) || is_of_network()) &&
         (message_texts.empty() ||
          ipam::AuditQuery{.message_texts = message_texts}.matches_message(audit.message));
}

bool HistoryFilter::depends_on_place() const {
  return caller.is_limited() || vrf || prefix || !labels.is_empty() || is_of_network();
}

bool HistoryFilter::needs_versions(const HistoryEntry& entry) const {
  if (!entry.id) return false;
  const ipam::ObjectKind kind = entry.id->kind;
  const bool is_in_network =
      kind == ipam::ObjectKind::allocation || kind == ipam::ObjectKind::reservation;
  if (!is_in_network && kind != ipam::ObjectKind::network)
    return !labels.is_empty() && !caller.is_limited();
  return caller.is_limited() || vrf || prefix || !labels.is_empty() ||
         (is_in_network && is_of_network());
}

bool HistoryFilter::matches(const HistoryEntry& entry) const {
  ASSERT(entry.has_versions || !needs_versions(entry));
  const ipam::ObjectChange& change = entry.change;
  const auto either = [&](const auto& holds) {
    return (change.before && holds(*change.before)) || (change.after && holds(*change.after));
  };
  const auto is_in_network = [&](const ipam::PlanObject& one) {
    return ipam::container_of(one) == object;
  };
  const auto is_in_prefix = [&](const ipam::PlanObject& one) {
    return prefix && touches_prefix(one, *prefix);
  };
  const auto encloses_prefix = [&](const ipam::PlanObject& one) {
    const auto* const network = std::get_if<ipam::Network>(&one);
    return with_enclosing && prefix && network != nullptr && network->prefix.contains(*prefix) &&
           is_network_change(entry.audit.action);
  };
  return (may_see_change(caller, change) || entry.audit.action == ipam::gap_end_action) &&
         is_in_vrf(entry) && (!object || is_about_object(entry) || either(is_in_network)) &&
         (!prefix || either(is_in_prefix) || either(encloses_prefix)) &&
         (labels.is_empty() || has_wanted_labels(labels, change.before, entry.network_before) ||
          has_wanted_labels(labels, change.after, entry.network_after));
}

}  // namespace api
