#include "api/core/steps/refused_warnings.hpp"

#include <algorithm>
#include <utility>

#include "api/core/problems.hpp"
#include "ipam/model/warning.hpp"

namespace api {
namespace {

bool names_tenant(const ipam::Metadata& metadata) {
  return ipam::find_value(metadata, ipam::tenant_key) != nullptr;
}

// A carved subnet without a tenant of its own has its parent's.
bool may_harm(const ipam::CommandBody& body) {
  if (const auto* const create = std::get_if<ipam::CreateNetwork>(&body))
    return create->like || (create->extras && names_tenant(create->extras->metadata));
  if (const auto* const carve = std::get_if<ipam::CarveNetworks>(&body))
    return carve->like || names_tenant(carve->metadata);
  if (const auto* const edit = std::get_if<ipam::UpdateNetwork>(&body))
    return edit->prefix.has_value();
  if (const auto* const transaction = std::get_if<ipam::Transaction>(&body))
    return std::ranges::any_of(transaction->operations, may_harm, &ipam::Operation::body);
  return std::holds_alternative<ipam::MergeNetworks>(body);
}

}  // namespace

Write refusing_harm(Write write) {
  write.needs_preview = may_harm(write.command.body);
  return write;
}

Refusable<> check_warnings(std::span<const ipam::Warning> warnings) {
  for (const auto& [text, reason] : warnings) {
    if (reason == ipam::nested_tenant_reason)
      return std::unexpected(
          problem(Problem::network_in_the_way, "nothing was changed, because " + text));
    if (reason == ipam::merged_status_reason)
      return std::unexpected(
          problem(Problem::networks_not_mergeable, "nothing was merged, because " + text));
  }
  return {};
}

}  // namespace api
