#include "ipam/model/released_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/text.hpp"
#include "ipam/model/commands/undo.hpp"
#include "ipam/model/timestamp.hpp"

namespace ipam {

namespace {

// The phrases to replace in error details. Write advice about a request field in the form "set
// force: true", because the CLI translates that form to a flag, and facts_of() looks for it.
constexpr std::array rewordings{
    Rewording{ErrorCode::address_not_usable,
              "; with force: true it is recorded all the same",
              "; choose another address or, to record it anyway, set force: true"},
    Rewording{ErrorCode::address_in_quarantine,
              "with force: true it is handed out all the same",
              "choose another address or, to allocate it anyway, set force: true"},
    Rewording{ErrorCode::address_reserved,
              "with force: true it is handed out all the same",
              "choose another address or, to allocate it anyway, set force: true"},
    Rewording{ErrorCode::network_not_active,
              "is container: it hands out no addresses by itself; one that is named by ip is "
              "handed out with force: true",
              "is a container, whose hosts belong in subnets; choose a subnet, or add one. For an "
              "address outside every subnet, give ip and set force: true"},
    Rewording{ErrorCode::network_not_active,
              "it hands out no addresses by itself; one that is named by ip is handed out with "
              "force: true",
              "it does not allocate addresses automatically; choose another network or, for a "
              "specific address, give ip and set force: true"},
    Rewording{ErrorCode::network_not_active,
              "it hands out no blocks by itself; a network in it can be added by its CIDR",
              "it does not allocate subnets automatically; add the subnet by its CIDR instead"},
    Rewording{ErrorCode::address_in_quarantine, " waits until ", " is in quarantine until "},
    Rewording{ErrorCode::address_in_quarantine,
              " before it is handed out again, after ",
              ", after the end of "},
    Rewording{ErrorCode::address_in_quarantine,
              "would not hand it out then",
              "would not have it among its usable addresses"},
    Rewording{ErrorCode::address_in_quarantine,
              "would not hand all of it out then",
              "would not have all of it among its usable addresses. Split the network after that "
              "time. If the addresses were in a DHCP pool, you can instead add a pool for them in "
              "each part"},
    Rewording{ErrorCode::address_reserved,
              "would have a part of it alone",
              "would contain only part of it. First shrink the reservation to the last address of "
              "that subnet, and add another one for the rest"},
    Rewording{ErrorCode::address_reserved,
              "would not have all of it",
              "would not contain the whole reservation"},
    Rewording{ErrorCode::reservation_overlaps, " has addresses of ", " overlaps "},
    Rewording{ErrorCode::address_not_usable, " has addresses of ", " overlaps "},
    Rewording{ErrorCode::allocation_in_the_way,
              "would not hand out",
              "would not include in its usable addresses"},
    Rewording{ErrorCode::allocation_in_the_way,
              "would have in part alone",
              "would contain only in part"},
    Rewording{ErrorCode::child_holds_allocations,
              "would have a part alone",
              "would contain only a part"},
    Rewording{ErrorCode::hostname_in_use, " has it with ", " uses it for "},
    Rewording{ErrorCode::network_full, " in a row", " consecutive addresses"},
    Rewording{ErrorCode::network_full, "wanted, the longest", "requested, but the longest"},
    Rewording{ErrorCode::network_full,
              "wanted, within what range, exclude and align leave",
              "requested, but too few are available"},
    Rewording{ErrorCode::stale_fence,
              "its address was handed out anew; look with GET before you change it",
              "its address was allocated again; check the current allocation before you change it"},
    Rewording{ErrorCode::idempotency_key_reused,
              "came with another request before",
              "was already used for a different request"},
    Rewording{ErrorCode::precondition_failed, "it is of revision ", "it is at revision "},
    Rewording{ErrorCode::precondition_failed,
              "which If-Match does not name",
              "which does not match If-Match; read it again, then repeat the change"},
    Rewording{ErrorCode::too_many_reservations, " are the most", " is the maximum"},
    Rewording{ErrorCode::invalid_argument, " are the most", " is the maximum"},
    Rewording{ErrorCode::too_many_reservations,
              "the most there may be",
              "which is the maximum; delete one first"},
    Rewording{ErrorCode::network_in_the_way, "would come to lie in", "would end up inside"},
    Rewording{ErrorCode::network_has_allocations,
              "and lies in no network that could take them",
              "and has no parent network that could take them"},
    Rewording{ErrorCode::too_much_to_move,
              "what is before this makes",
              "the operations before this one make"},
    Rewording{ErrorCode::too_much_to_move,
              "what is before this goes over",
              "the operations before this one examine"},
    Rewording{ErrorCode::too_much_to_move,
              "send it in several requests",
              "send them in several requests"},
    // No grant applies to a token without a group.
    Rewording{ErrorCode::forbidden,
              " is in no group. Nothing was changed. An admin can add a grant",
              " is in no group. Nothing was changed."},
    Rewording{ErrorCode::forbidden,
              "and this is not about one of their networks",
              "and this request is not for a network in one of them"},
    Rewording{ErrorCode::invalid_argument,
              "ip does not go with",
              "ip cannot be combined with"},
    Rewording{ErrorCode::invalid_argument,
              "false does not go with",
              "false cannot be combined with"},
    Rewording{ErrorCode::invalid_argument,
              "the gateway fe80:",
              "leave out a link-local gateway, which needs no protection: the gateway fe80:"},
    Rewording{ErrorCode::invalid_argument, "force needs an ip", "force requires ip"},
    Rewording{ErrorCode::invalid_argument, "override needs an ip", "override requires ip"},
    Rewording{ErrorCode::invalid_argument,
              "strategy sticky needs an owner, and gives one address",
              "the strategy sticky requires an owner, and it can allocate only one address"},
    Rewording{ErrorCode::invalid_argument, "ip is no multiple of", "ip is not a multiple of"},
    Rewording{ErrorCode::invalid_argument,
              "where contiguous is false",
              "if contiguous is false"},
    Rewording{ErrorCode::invalid_argument,
              "a network gets another cidr or another vrf, one after the other",
              "cidr and vrf cannot change in the same request; change one, then the other"},
    Rewording{ErrorCode::invalid_argument,
              "can refer to earlier ones alone",
              "can refer only to earlier operations"},
    Rewording{ErrorCode::invalid_argument,
              "an admin is not limited to VRFs",
              "an admin token cannot be limited to VRFs"},
    Rewording{ErrorCode::invalid_argument,
              "the command takes no precondition",
              "this request does not support If-Match"},
};

// Returns the last id with this prefix. User text, such as a hostname, comes before the holder.
std::string last_id_in(std::string_view text, std::string_view prefix) {
  const std::size_t begin = text.rfind(prefix);
  if (begin == std::string_view::npos) return {};
  const std::size_t end = text.find_first_not_of("0123456789", begin + prefix.size());
  const std::string_view id = text.substr(begin, end - begin);
  return parse_object_id(id) ? std::string(id) : std::string();
}

}  // namespace

std::span<const Rewording> rewording_table() { return rewordings; }

std::string detail_for_users(const Error& error) {
  std::string detail = error.detail;
  for (const Rewording& rewording : rewordings) {
    if (rewording.code != error.code) continue;
    const std::size_t position = detail.find(rewording.stored);
    if (position != std::string::npos)
      detail.replace(position, rewording.stored.size(), rewording.shown);
  }
  return detail;
}

std::string detail_for_row(const Error& error) {
  constexpr std::string_view of_request = " Nothing was changed.";
  std::string detail = detail_for_users(error);
  if (const std::size_t at = detail.rfind(of_request); at != std::string::npos)
    detail.erase(at, of_request.size());
  return detail;
}

ErrorFacts facts_of(const Error& error) {
  const std::string detail = detail_for_users(error);
  ErrorFacts facts;
  const auto note_force = [&] {
    facts.can_force = detail.ends_with("set force: true");
    if (facts.can_force) facts.summary = detail.substr(0, detail.rfind("; "));
  };
  switch (error.code) {
    case ErrorCode::address_not_usable:
    case ErrorCode::address_in_quarantine:
    case ErrorCode::address_reserved:
    case ErrorCode::network_not_active:
    case ErrorCode::network_in_the_way: note_force(); break;
    case ErrorCode::address_in_use: note_force(); [[fallthrough]];
    case ErrorCode::hostname_in_use:
    case ErrorCode::child_holds_allocations: facts.holder = last_id_in(detail, "alloc-"); break;
    case ErrorCode::allocation_in_the_way:
      facts.holder = last_id_in(detail.substr(0, detail.find("; ")), "alloc-");
      break;
    case ErrorCode::label_exists:
      if (!detail.ends_with("another slug")) facts.holder = last_id_in(detail, "label-");
      break;
    case ErrorCode::stale_fence: facts.summary = detail.substr(0, detail.find("; ")); break;
    case ErrorCode::unauthenticated:
      facts.is_token_expired = detail.starts_with("the token has expired");
      break;
    default: break;
  }
  return facts;
}

// A line about an object has the form "ID (NAME) TEXT".
ConflictFacts facts_of_conflict(std::string_view line) {
  constexpr std::string_view changed = ") was changed again in revision ";
  ConflictFacts facts;
  facts.summary = line;
  if (!parse_object_id(base::take_until(line, ' ')) || !line.starts_with('(')) return facts;
  const std::size_t changed_at = line.rfind(changed);
  const std::size_t name_end = changed_at != std::string_view::npos ? changed_at : line.find(") ");
  if (name_end == std::string_view::npos) return facts;
  facts.name = line.substr(1, name_end - 1);
  facts.summary = facts.name + std::string(line.substr(name_end + 1));
  if (changed_at == std::string_view::npos) return facts;
  line.remove_prefix(changed_at + changed.size());
  const auto revision = base::parse_integer<std::uint64_t>(base::take_until(line, ' '));
  facts.changed_in = Revision(revision.value_or(0));
  base::take_until(line, ':');
  while (!line.empty()) facts.fields.emplace_back(base::trim(base::take_until(line, ',')));
  return facts;
}

namespace {

constexpr std::string_view successor_mark = " (moved to ";

// Returns the size of a beginning such as "Released 10.0.0.5 in 10.0.0.0/24".
std::size_t size_before_holder(std::string_view details) {
  return std::min(details.find(' ', details.find('/')), details.size());
}

}  // namespace

std::string with_successor(std::string details, AllocationId successor) {
  return details.insert(size_before_holder(details),
                        std::string(successor_mark) + to_string(successor) + ")");
}

std::optional<ObjectId> successor_id(const AuditEntry& entry) {
  std::string_view text = entry.details;
  if (entry.action == restored_action) return parse_object_id(text.substr(text.rfind(' ') + 1));
  if (entry.action != "ip_released") return std::nullopt;
  text.remove_prefix(size_before_holder(text));
  if (!text.starts_with(successor_mark)) return std::nullopt;
  text.remove_prefix(successor_mark.size());
  return parse_object_id(base::take_until(text, ')'));
}

bool is_marked_as_imported(const AuditEntry& entry) {
  return entry.details.ends_with(imported_mark) || entry.details.ends_with(zone_mark);
}

// A person can give a host a name that ends like the mark, but a zone cannot.
bool is_imported_from_zone(const AuditEntry& entry, const Allocation& host) {
  const bool name_resembles_mark = host.extras && host.extras->name.ends_with(zone_mark.substr(1));
  return entry.details.ends_with(zone_mark) &&
         !(name_resembles_mark && entry.details.ends_with(host.extras->name));
}

// The details are "Allocated ADDRESSES in CIDR[ for NAME][returned_mark]" and one of the marks.
bool is_newly_imported(const AuditEntry& entry, const Allocation& host, bool is_edited) {
  if (entry.action != "ip_allocated" || !is_marked_as_imported(entry)) return false;
  std::string_view details = entry.details;
  details.remove_suffix(details.ends_with(zone_mark) ? zone_mark.size() : imported_mark.size());
  const std::string& name =
      host.hostname.empty() && host.extras ? host.extras->name : host.hostname;
  // Only a name that the host has had from the start can explain an ending like the mark.
  if (details.ends_with(returned_mark) && (name.empty() || is_edited)) return false;
  constexpr std::string_view before_name = " for ";
  const std::size_t at = details.find(before_name);
  return name.empty() || (at != details.npos && details.substr(at + before_name.size()) == name);
}

// Both texts give the size as "by SECONDS.MILLISECONDS s".
std::optional<TimeMs> size_of_clock_change(std::string_view details) {
  details.remove_prefix(std::min(details.find_first_of("0123456789"), details.size()));
  const auto seconds = base::parse_integer<TimeMs>(base::take_until(details, '.'));
  const auto rest_ms = base::parse_integer<std::uint16_t>(base::take_until(details, ' '));
  if (!seconds || !rest_ms || *seconds > time_ms_max / 1000) return std::nullopt;
  return *seconds * 1000 + *rest_ms;
}

std::optional<std::string> next_label_name(const AuditEntry& entry, const Label& label,
                                           std::string_view name) {
  if (entry.details.starts_with("Updated ")) return std::nullopt;
  const std::string start = parse_label_id(entry.resource) == label.id
                                ? fmt::format("Renamed {} {} to ", noun_of(label.kind), name)
                                : fmt::format("Merged {} {} into ", noun_of(label.kind), name);
  if (!entry.details.starts_with(start)) return std::nullopt;
  return entry.details.substr(start.size());
}

}  // namespace ipam
