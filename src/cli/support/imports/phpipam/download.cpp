// Reads a running phpIPAM. Apart from the request that signs in, it sends only GET requests. The
// API has no paging, and its list of all addresses can exceed PHP's memory limit, so the addresses
// are requested for one subnet at a time.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/try.hpp"
#include "cli/support/imports/import_source.hpp"
#include "cli/support/imports/phpipam/record.hpp"
#include "cli/support/imports/phpipam/rows.hpp"
#include "client/json.hpp"
#include "net/base64.hpp"
#include "transfer/rows/values.hpp"

namespace cli::phpipam {
namespace {

constexpr std::pair<const char*, boost::json::array Lists::*> list_paths[] = {
    {"/subnets/", &Lists::subnets},
    {"/folders/", &Lists::folders},
    {"/sections/", &Lists::sections},
    {"/vrf/", &Lists::vrfs},
    {"/l2domains/", &Lists::domains},
    {"/vlan/", &Lists::vlans},
    {"/tools/locations/", &Lists::locations},
    {"/tools/customers/", &Lists::customers},
    {"/tools/nameservers/", &Lists::nameservers},
    {"/tools/tags/", &Lists::tags},
    {"/devices/", &Lists::devices}};

constexpr std::string_view subnets_changed =
    "phpIPAM's subnets changed during the download: run the command again";

std::string text_in(const boost::json::value& object, std::string_view field) {
  return object.is_object() ? client::text_of(object.get_object(), field) : "";
}

// Only the message distinguishes an empty list from an error.
bool means_empty_list(int status, std::string_view message) {
  if (status == 500) return message == "Unable to read subnets";
  return (status == 200 || status == 404) &&
         transfer::is_one_of(message, {"No addresses found", "No subnets found", "No folders found",
                                       "No objects found", "No sections available",
                                       "No vrfs configured", "No vlans configured",
                                       "No domains configured", "No devices configured"});
}

std::string_view advice_for(int status, std::string_view message, bool uses_tls) {
  if (message == "API server disabled") return "enable the API in phpIPAM's settings";
  if (message.starts_with("SSL connection"))
    return uses_tls ? "if a proxy ends TLS, let it send X-Forwarded-Proto, and set "
                      "$trust_x_forwarded_headers = true in phpIPAM's config.php"
                    : "use an https URL";
  if (message.starts_with("Invalid subnet Id")) return subnets_changed;
  if (status == 401 || status == 403 || message == "Invalid username or password")
    return "give the application's code, or --source-user and that user's password";
  if (status >= 500) return "check phpIPAM's API application, its log and PHP's memory_limit";
  if (status == 200)
    return "the response is incomplete or is not from phpIPAM's API, so check the URL";
  return "check that the URL ends with /api/ and the ID of an API application";
}

class Api {
 public:
  explicit Api(ImportSource& source) : source_(source), token_(source.credentials().secret) {}

  // Exchanges a password for a token. The token is not revoked afterwards, because phpIPAM gives
  // the same token to all clients of a user.
  std::expected<void, std::string> sign_in() {
    const SourceCredentials& credentials = source_.credentials();
    if (credentials.secret.empty())
      return std::unexpected(
          std::string("phpIPAM needs an application code or a password: use "
                      "--source-secret-file or IPAM_SOURCE_SECRET"));
    if (credentials.user.empty()) return {};
    const std::string basic = net::encode_base64(credentials.user + ":" + credentials.secret);
    source_.add_secret(basic);
    http::Request request;
    request.method = http::Method::post;
    request.path = "/user/";
    request.headers.push_back({"Authorization", "Basic " + basic});
    TRY(const auto response, source_.perform(request));
    const boost::json::value body = client::parse_or_null(response.body);
    token_ = text_in(client::member(body, "data"), "token");
    const bool is_printable = std::ranges::all_of(token_, [](char c) { return c >= ' '; });
    if (response.status != 200 || token_.empty() || !is_printable)
      return std::unexpected(failure(request, response, text_in(body, "message")));
    source_.add_secret(token_);
    return {};
  }

  List list(std::string path) {
    const http::Request request = request_for(std::move(path));
    TRY(const auto response, source_.perform(request));
    boost::json::value body = client::parse_or_null(response.body);
    const std::string message = text_in(body, "message");
    if (means_empty_list(response.status, message)) return boost::json::array();
    const auto has_id = [](const boost::json::value& one) {
      return (number_in(one, "id") | number_in(one, "vlanId") | number_in(one, "vrfId")) != 0;
    };
    const boost::json::array* const data = client::member(body, "data").if_array();
    if (response.status != 200 || data == nullptr || !std::ranges::all_of(*data, has_id))
      return std::unexpected(failure(request, response, message));
    return std::move(body.get_object()["data"].get_array());
  }

  // Returns the custom columns of a table by their names.
  std::expected<boost::json::object, std::string> custom_columns(std::string_view table) {
    const http::Request request = request_for(fmt::format("/{}/custom_fields/", table));
    TRY(const auto response, source_.perform(request));
    const boost::json::value body = client::parse_or_null(response.body);
    const std::string message = text_in(body, "message");
    // Version 1.4 reports a table without custom columns with the status 200.
    if (response.status == 404 || (response.status == 200 && message.starts_with("No custom")))
      return boost::json::object();
    const boost::json::object* const data = client::member(body, "data").if_object();
    if (response.status != 200 || data == nullptr)
      return std::unexpected(failure(request, response, message));
    return *data;
  }

 private:
  http::Request request_for(std::string path) const {
    http::Request request;
    request.path = std::move(path);
    request.headers.push_back({"token", token_});
    return request;
  }

  std::string failure(const http::Request& request, const http::Response& response,
                      std::string_view message) const {
    return fmt::format("{}: {}", source_.failure(request, response, message),
                       advice_for(response.status, message, source_.url().tls));
  }

  ImportSource& source_;
  std::string token_;
};

// Returns what decides where an address belongs. Other fields change with every scan.
std::set<std::string> layout_of(const boost::json::array& subnets) {
  std::set<std::string> layout;
  for (const boost::json::value& subnet : subnets)
    layout.insert(fmt::format("{} {}/{} {}", number_in(subnet, "id"), text_in(subnet, "subnet"),
                              number_in(subnet, "mask"), number_in(subnet, "vrfId")));
  return layout;
}

std::vector<transfer::SourceField> read_definitions(Api& api, const Lists& lists,
                                                    transfer::Findings& findings) {
  std::vector<transfer::SourceField> fields = {transfer::status_field_of("tag", "Tag")};
  fields.front().field.choices = {"Offline", "Used", "Reserved", "DHCP"};
  for (const boost::json::value& tag : lists.tags)
    transfer::add_choice(fields.front(), text_in(tag, "type"));
  for (const auto& [table, kind] :
       {std::pair{"subnets", "network"}, {"addresses", "allocation"}, {"vlan", "vlan"}}) {
    const auto columns = api.custom_columns(table);
    if (!columns) {
      findings.warn(0, "custom fields arrive without their definitions: " + columns.error());
      continue;
    }
    for (const auto& column : *columns)
      if (const boost::json::object* const entry = column.value().if_object())
        fields.push_back(transfer::phpipam_field_of(*entry, key_of_field(column.key()), kind));
  }
  return fields;
}

Downloaded download(ImportSource& source, transfer::Findings& findings) {
  Api api(source);
  TRY_VOID(api.sign_in());
  Lists lists;
  for (const auto& [path, objects] : list_paths) {
    List list = api.list(path);
    if (!list) return std::unexpected(list.error());
    source.note_progress(list->size());
    lists.*objects = *std::move(list);
  }
  // The list is missing if phpIPAM's NAT module is off.
  if (List rules = api.list("/tools/nat/"))
    lists.nat_rules = *std::move(rules);
  else
    findings.warn(0, "no NAT rules are imported: " + rules.error());
  // The other fields of a device include SNMP passwords.
  for (boost::json::value& device : lists.devices) {
    device = boost::json::object{{"id", number_in(device, "id")},
                                 {"hostname", text_in(device, "hostname")}};
    findings.ignore("all fields but the hostname of devices");
  }
  const auto addresses_of = [&](std::uint64_t id) {
    List list = api.list(fmt::format("/subnets/{}/addresses/", id));
    if (list) source.note_progress(list->size());
    return list;
  };
  std::vector<transfer::SourceField> fields = read_definitions(api, lists, findings);
  TRY(Download result, add_rows(lists, addresses_of, findings));
  result.fields = std::move(fields);
  // Splitting a subnet moves its addresses to new subnets, which were not requested.
  const List subnets = api.list("/subnets/");
  if (!subnets) return std::unexpected(subnets.error());
  if (layout_of(*subnets) != layout_of(lists.subnets))
    return std::unexpected(std::string(subnets_changed));
  return result;
}

}  // namespace
}  // namespace cli::phpipam

cli::Downloaded cli::download_phpipam(ImportSource& source, transfer::Findings& findings) {
  return phpipam::download(source, findings);
}
