#include "cni/config.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <span>

#include "base/sha256.hpp"
#include "cli/common/arguments.hpp"
#include "ipam/model/model.hpp"

namespace cni {
namespace {

constexpr std::array<std::string_view, 13> section_keys = {
    "type",   "server", "token_file", "ca_cert", "client_cert",     "client_key", "networks",
    "routes", "node",   "ttl",        "timeout", "del_best_effort", "status"};
constexpr std::array<std::string_view, 5> network_keys = {"network", "cidr", "vrf", "gateway",
                                                          "reservation"};
constexpr std::int64_t timeout_seconds_max = 600;
constexpr std::int64_t lease_seconds_max = std::int64_t{10} * 365 * 86'400;
constexpr std::size_t shown_value_bytes_max = 100;

// Reads the members of one JSON object of the configuration, and stores the first error in `error`.
class SectionReader {
 public:
  SectionReader(const json::value& object, std::string path, std::optional<Error>& error)
      : object_(object), path_(std::move(path)), error_(error) {}

  void refuse(std::string_view key, std::string_view problem) {
    if (!error_)
      error_ = {Code::invalid_configuration, fmt::format("{}.{} {}", path_, key, problem),
                "Correct the network configuration."};
  }

  void allow_only(std::span<const std::string_view> known) {
    if (!object_.is_object()) return;
    for (const auto& entry : object_.get_object()) {
      const std::string_view key = entry.key();
      if (error_ || std::ranges::contains(known, key)) continue;
      // Hide the value of `token`, because the error message appears in logs and Kubernetes events.
      const std::string value = key == "token" ? "(hidden)" : json::serialize(entry.value());
      error_ = {Code::unsupported_field,
                fmt::format("{}.{} with the value {} is not supported", path_, key,
                            value.size() > shown_value_bytes_max ? "(too long to show)" : value),
                fmt::format("The supported fields are {}.", fmt::join(known, ", "))};
    }
  }

  std::string text(std::string_view key) {
    const json::value& value = member(object_, key);
    if (!value.is_null() && !value.is_string()) refuse(key, "must be a string");
    return string_of(value);
  }

  bool flag(std::string_view key) {
    const json::value& value = member(object_, key);
    if (!value.is_null() && !value.is_bool()) refuse(key, "must be true or false");
    return value == true;
  }

  std::optional<std::uint64_t> seconds(std::string_view key, std::int64_t max) {
    const json::value& value = member(object_, key);
    if (value.is_int64() && value.get_int64() >= 1 && value.get_int64() <= max)
      return static_cast<std::uint64_t>(value.get_int64());
    if (!value.is_null()) refuse(key, fmt::format("must be a number of seconds from 1 to {}", max));
    return std::nullopt;
  }

  std::optional<ipam::Address> address(std::string_view key) {
    const std::string given = text(key);
    const auto parsed = ipam::parse_address(given);
    if (!parsed && !given.empty()) refuse(key, fmt::format("must be an address, not {:?}", given));
    return parsed;
  }

  // Returns the member as a CIDR in canonical form, or an empty string if the member is missing.
  std::string cidr(std::string_view key) {
    const std::string given = text(key);
    const auto parsed = ipam::parse_prefix(given);
    if (!parsed && !given.empty()) refuse(key, "is an " + parsed.error());
    return parsed ? ipam::to_string(*parsed) : std::string();
  }

 private:
  const json::value& object_;
  const std::string path_;
  std::optional<Error>& error_;
};

std::vector<client::ServerUrl> read_servers(const json::value& value, SectionReader& reader) {
  std::vector<std::string> texts = cli::split_list(string_of(value));
  for (const json::value& one : elements_of(value)) texts.push_back(string_of(one));
  std::vector<client::ServerUrl> urls;
  for (const std::string& text : texts) {
    if (auto url = client::parse_server_url(text))
      urls.push_back(*std::move(url));
    else
      reader.refuse("server", fmt::format("{:?} {}", text, url.error()));
  }
  if (urls.empty()) reader.refuse("server", "must be a URL or a list of URLs");
  return urls;
}

NetworkConfig read_network(const json::value& value, std::size_t index,
                           std::optional<Error>& error) {
  SectionReader reader(value, fmt::format("ipam.networks[{}]", index), error);
  reader.allow_only(network_keys);
  const std::string id = reader.text("network");
  const bool has_cidr_as_id = id.contains('/');
  NetworkConfig network{reader.cidr(has_cidr_as_id ? "network" : "cidr"), reader.text("vrf"),
                        reader.address("gateway"), reader.text("reservation")};
  // An unset variable in a template must not give the containers the rest of the LAN.
  if (member(value, "reservation") == "") reader.refuse("reservation", "must not be empty");
  if (id.empty() == member(value, "cidr").is_null())
    reader.refuse("network", "or cidr is required, but not both");
  if (id.empty() || has_cidr_as_id) {
    if (network.name.empty()) reader.refuse("cidr", "must not be empty");
    return network;
  }
  if (!ipam::parse_network_id(id))
    reader.refuse("network", fmt::format("must be an id such as net-12, not {:?}", id));
  if (!network.vrf.empty()) reader.refuse("vrf", "can be used only with cidr");
  network.name = id;
  return network;
}

json::array read_routes(const json::value& value, std::optional<Error>& error) {
  json::array routes = elements_of(value);
  for (std::size_t index = 0; index < routes.size(); ++index) {
    SectionReader reader(routes[index], fmt::format("ipam.routes[{}]", index), error);
    if (reader.cidr("dst").empty()) reader.refuse("dst", "is required");
    reader.address("gw");
  }
  return routes;
}

// Returns the node name, which defaults to the hostname. "localhost" is refused as a default,
// because nodes with the same name would release each other's addresses.
std::string read_node(SectionReader& reader, std::string_view hostname) {
  std::string node = reader.text("node");
  if (node.empty() && (hostname.empty() || hostname.substr(0, hostname.find('.')) == "localhost"))
    reader.refuse("node", "has no default, because this machine has no unique hostname");
  if (node.empty()) node = hostname;
  if (!is_identifier(node))
    reader.refuse("node", fmt::format("may contain only letters, digits, '_', '.' and '-', but it "
                                      "is {:?}", node));
  return node;
}

}  // namespace

bool is_identifier(std::string_view text) {
  const auto is_alphanumeric = [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  };
  return !text.empty() && is_alphanumeric(text.front()) && std::ranges::all_of(text, [&](char c) {
    return is_alphanumeric(c) || c == '_' || c == '.' || c == '-';
  });
}

std::string Config::owner_prefix() const { return fmt::format("cni/{}/{}/", node, name); }

std::string Config::owner_of(const Attachment& attachment) const {
  std::string owner = owner_prefix() + attachment.container + "/" + attachment.interface;
  if (owner.size() <= ipam::owner_bytes_max) return owner;
  return owner_prefix() + base::to_hex(base::sha256(attachment.container)) + "/" +
         attachment.interface;
}

Result<Config> read_config(std::string_view name, const json::value& section,
                           std::string_view hostname) {
  if (!is_identifier(name))
    return std::unexpected(
        Error{Code::invalid_configuration,
              fmt::format("the network's name is missing or invalid: {:?}", name),
              "Use only letters, digits, '_', '.' and '-'."});
  std::optional<Error> error;
  SectionReader reader(section, "ipam", error);
  reader.allow_only(section_keys);
  Config config;
  config.name = name;
  config.servers = read_servers(member(section, "server"), reader);
  config.node = read_node(reader, hostname);
  config.token_file = reader.text("token_file");
  config.ca_file = reader.text("ca_cert");
  config.certificate_file = reader.text("client_cert");
  config.key_file = reader.text("client_key");
  if (config.certificate_file.empty() != config.key_file.empty())
    reader.refuse("client_cert", "and client_key must be used together");
  const json::array& networks = elements_of(member(section, "networks"));
  if (networks.empty() || networks.size() > networks_max)
    reader.refuse("networks", fmt::format("must be a list of 1 to {} networks", networks_max));
  for (std::size_t index = 0; index < networks.size() && !error; ++index)
    config.networks.push_back(read_network(networks[index], index, error));
  const json::value& routes = member(section, "routes");
  if (!routes.is_null() && !routes.is_array()) reader.refuse("routes", "must be a list");
  config.routes = read_routes(routes, error);
  config.ttl_seconds = reader.seconds("ttl", lease_seconds_max);
  if (const auto timeout = reader.seconds("timeout", timeout_seconds_max))
    config.timeout = std::chrono::seconds(*timeout);
  config.is_del_best_effort = reader.flag("del_best_effort");
  if (config.is_del_best_effort && !config.ttl_seconds)
    reader.refuse("del_best_effort", "requires ttl, so that an unreleased address expires");
  const std::string status = reader.text("status");
  config.status_asks_server = status == "server";
  if (!status.empty() && status != "server" && status != "local")
    reader.refuse("status", R"(must be "local" or "server")");
  if (error) return std::unexpected(*std::move(error));
  return config;
}

}  // namespace cni
