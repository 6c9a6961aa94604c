#include "cli/common/object_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>

#include "cli/common/arguments.hpp"
#include "ipam/model/address.hpp"

namespace cli {

std::string address_text(const boost::json::object& allocation) {
  const std::string last = text_of(allocation, "end_ip");
  const std::string first = text_of(allocation, "ip");
  return last.empty() ? first : first + " - " + last;
}

std::string reserved_text(const boost::json::object& reservation) {
  const std::string start = text_of(reservation, "start");
  const std::string end = text_of(reservation, "end");
  return start == end ? start : fmt::format("{} - {}", start, end);
}

std::string network_with_vrf(const boost::json::object& row) {
  const std::string vrf = text_of(row, "vrf");
  return text_of(row, "network") + (vrf.empty() || vrf == "default" ? "" : " (" + vrf + ")");
}

std::string host_text(const boost::json::object& allocation) {
  const std::string hostname = text_of(allocation, "hostname");
  return hostname.empty() ? text_of(allocation, "name") : hostname;
}

std::function<std::string(const boost::json::object&)> metadata_field(std::string key) {
  return [key = std::move(key)](const boost::json::object& record) {
    return text_of(client::member(record, "metadata"), key);
  };
}

std::string description_or_name(const boost::json::object& network) {
  const std::string description = text_of(network, "description");
  return description.empty() ? metadata_field("name")(network) : description;
}

std::string subnets_64_in(const std::string& cidr) {
  const auto prefix = ipam::parse_prefix(cidr);
  if (!prefix || prefix->base.family != ipam::Family::ipv6 || prefix->length > 64) return "";
  return ipam::to_string(ipam::U128{1} << (64 - prefix->length));
}

std::optional<std::string> count_in_64s(const boost::json::object& stats, const std::string& key) {
  std::string all = subnets_64_in(text_of(stats, "cidr"));
  if (all.empty() || all == "1") return std::nullopt;
  if (key == "total_ips") return all;
  ipam::U128 count = 0;
  for (const char digit : text_of(stats, key))
    count = (count * 10) + static_cast<unsigned>(digit - '0');
  // The first address of a network is not usable, but its /64 is.
  const unsigned first = static_cast<std::uint64_t>(count) == UINT64_MAX ? 1 : 0;
  return ipam::to_string((count >> 64U) + first);
}

std::string observed_host(const boost::json::object& finding) {
  return text_of(finding, text_of(finding, "hostname").empty() ? "planned_hostname" : "hostname");
}

std::string observation_status(const boost::json::object& observation) {
  const std::string status = text_of(observation, "status");
  if (status == "unseen" && !text_of(observation, "last_seen").empty())
    return "only former holder seen";
  const std::string day = text_of(observation, "released_on");
  return status == "reserved" && !day.empty() ? "released on " + day : status;
}

std::string address_status(const boost::json::object& address) {
  const boost::json::value& seen = client::member(address, "observation");
  if (text_of(address, "status") != "free" || !seen.is_object()) return text_of(address, "status");
  return text_of(seen, "released_on").empty() ? "unknown host" : "not allocated";
}

std::string sighting_text(const boost::json::object& observation) {
  std::string text = fmt::format("{}, last seen {}", observation_status(observation),
                                 text_of(observation, "last_seen"));
  if (const std::string mac = text_of(observation, "mac"); !mac.empty()) text += " with " + mac;
  if (const std::string other = text_of(observation, "other_mac"); !other.empty())
    text += (text_of(observation, "status") == "conflict" ? " and " : " after ") + other;
  return text;
}

// A node without lists of vendors omits the member.
std::string vendor_text(const boost::json::object& observation) {
  const std::string vendor = text_of(observation, "vendor");
  const bool is_private = vendor.empty() && observation.contains("vendor") &&
                          client::member(observation, "mac_is_local") == true;
  return is_private ? "private (random or virtual)" : vendor;
}

std::string same_mac_text(const boost::json::object& observation) {
  std::string text;
  for (const auto& host : client::elements_of(client::member(observation, "same_mac"))) {
    text += (text.empty() ? "" : ", ") + text_of(host, "ip");
    if (const std::string name = text_of(host, "hostname"); !name.empty())
      text += " (" + name + ')';
  }
  return text;
}

std::string client_text(const boost::json::object& stay) {
  std::string text;
  for (const char* const key : {"mac", "duid"})
    if (const std::string value = text_of(stay, key); !value.empty()) text += value + ' ';
  const std::string until = text_of(stay, "until");
  return fmt::format("{}from {}, {}", text, text_of(stay, "from"),
                     until.empty() ? "seen today" : "left by " + until);
}

std::string changed_tenant(const boost::json::object& item) {
  const char* const side = client::member(item, "after").is_null() ? "before" : "after";
  for (const char* const key : {side, "network"}) {
    const boost::json::value& metadata = client::member(client::member(item, key), "metadata");
    std::string tenant = client::string_of(client::member(metadata, "tenant"));
    if (!tenant.empty()) return tenant;
  }
  return "";
}

std::string choices_as_option(const boost::json::object& definition) {
  std::string text;
  for (const auto& choice : client::elements_of(client::member(definition, "choices"))) {
    if (!text.empty()) text += ',';
    std::string item;
    for (const char c : client::string_of(choice)) item.append(c == '"' ? 2 : 1, c);
    text += item.find_first_of(",\"") == std::string::npos ? item : fmt::format("\"{}\"", item);
  }
  return text;
}

std::string or_never(const boost::json::object& object, std::string_view key) {
  const std::string text = text_of(object, key);
  return text.empty() ? "never" : text;
}

std::string named_vrfs(const boost::json::object& object, const VrfNames& names) {
  std::vector<std::string> vrfs = split_list(text_of(object, "vrfs"));
  for (std::string& vrf : vrfs)
    if (const auto found = names.find(vrf); found != names.end()) vrf = found->second;
  return vrfs.empty() ? "all" : fmt::format("{}", fmt::join(vrfs, ","));
}

std::string group_note(const boost::json::object& grant) {
  if (!grant.contains("unknown_group")) return "";
  const std::string spelling = text_of(grant, "directory_spelling");
  return spelling.empty() ? "unknown group" : "unknown group: the directory has " + spelling;
}

std::string first_service_message(const boost::json::object& service) {
  const boost::json::array& messages = client::elements_of(client::member(service, "messages"));
  return messages.empty() ? "" : client::string_of(messages.front());
}

std::string joined_objects(const boost::json::object& record, std::string_view key,
                           const std::function<std::string(const boost::json::object&)>& text) {
  std::vector<std::string> texts;
  for (const boost::json::value& one : client::objects_of(client::member(record, key)))
    texts.push_back(text(one.get_object()));
  return fmt::format("{}", fmt::join(texts, ","));
}

std::string vid_ranges_text(const boost::json::object& group, std::string_view key) {
  return joined_objects(group, key, [](const boost::json::object& range) {
    const std::string first = text_of(range, "first");
    const std::string last = text_of(range, "last");
    return first == last ? first : first + "-" + last;
  });
}

std::string leader_of(const boost::json::object& status) {
  return text_unless("leader_id", "0")(status);
}

std::string clock_text(const boost::json::object& member) {
  constexpr std::int64_t off_ms_max = 1000;
  const boost::json::value* const value = member.if_contains("clock_offset_ms");
  if (value == nullptr || !value->is_int64()) return {};
  const std::int64_t offset_ms = value->as_int64();
  if (std::abs(offset_ms) <= off_ms_max) return {};
  return fmt::format(
      "its clock is {:.1f} s {} the cluster time, which is used for lease expiry "
      "and timestamps",
      static_cast<double>(std::abs(offset_ms)) / 1000, offset_ms > 0 ? "ahead of" : "behind");
}

}  // namespace cli
