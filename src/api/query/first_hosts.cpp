#include "api/query/first_hosts.hpp"

#include <algorithm>
#include <iterator>
#include <optional>

#include "api/query/sort_keys.hpp"
#include "base/ascii.hpp"
#include "ipam/model/timestamp.hpp"

namespace api {
namespace {

// The order is that of host_columns.
enum class HostColumn : std::uint8_t {
  hostname,
  host,
  owner,
  description,
  allocated_at,
  expires_at,
  released_at,
};

// As in the CLI, a host without an owner is sorted by the metadata key of that name.
std::string_view sorted_owner(const ipam::AllocationExtras& extras) {
  if (!extras.owner.empty()) return extras.owner;
  if (const auto exact = extras.metadata.find("owner"); exact != extras.metadata.end())
    return exact->second;
  for (const auto& [key, value] : extras.metadata)
    if (base::equal_ignoring_case(key, "owner")) return value;
  return {};
}

std::string_view sorted_text(const ipam::Allocation& host, HostColumn column,
                             std::array<char, ipam::rfc3339_bytes_max>& buffer) {
  const auto time_text = [&buffer](std::optional<ipam::TimeMs> time) {
    return std::string_view(buffer.data(),
                            time ? ipam::write_rfc3339(buffer.data(), *time) : buffer.data());
  };
  switch (column) {
    case HostColumn::hostname: return host.hostname;
    case HostColumn::host:
      return host.hostname.empty() && host.extras ? host.extras->name : host.hostname;
    case HostColumn::owner: return host.extras ? sorted_owner(*host.extras) : std::string_view();
    case HostColumn::description: return host.description;
    case HostColumn::allocated_at: return time_text(host.allocated_at);
    case HostColumn::expires_at: return time_text(host.expires_at);
    case HostColumn::released_at: break;
  }
  return time_text(host.released_at);
}

}  // namespace

FirstHosts::FirstHosts(std::string_view column, bool is_descending, std::uint64_t limit)
    : column_(
          static_cast<std::size_t>(std::ranges::find(host_columns, column) - host_columns.begin())),
      is_descending_(is_descending),
      limit_(limit) {}

bool FirstHosts::rules_out(ipam::PackedAllocation host) {
  const auto column = static_cast<HostColumn>(column_);
  const std::string_view name = host.hostname();
  const bool is_by_name =
      column == HostColumn::hostname || (column == HostColumn::host && !name.empty());
  if (rows_.size() < limit_ || !is_by_name) return false;
  const std::string& last = rows_.rbegin()->first.first;
  if (surely_follows(name, last, is_descending_)) return true;
  offered_.first.clear();
  append_cell_key(offered_.first, name, is_descending_);
  return offered_.first > last;
}

std::string* FirstHosts::offer(const ipam::Allocation& host, const Place& place) {
  std::array<char, ipam::rfc3339_bytes_max> buffer{};
  offered_.first.clear();
  append_cell_key(offered_.first, sorted_text(host, static_cast<HostColumn>(column_), buffer),
                  is_descending_);
  offered_.second = place;
  if (rows_.size() == limit_ && offered_ >= rows_.rbegin()->first) return nullptr;
  const auto [row, is_new] = rows_.try_emplace(offered_);
  if (rows_.size() > limit_) rows_.erase(std::prev(rows_.end()));
  return is_new ? &row->second : nullptr;
}

}  // namespace api
