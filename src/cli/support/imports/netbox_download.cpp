// Downloads NetBox's lists, and passes their records to the reader of NetBox's JSON files.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/support/imports/import_source.hpp"
#include "client/json.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/documents/netbox_reader.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/values.hpp"

namespace cli {
namespace {

class NetboxDownload {
 public:
  NetboxDownload(ImportSource& source, transfer::Findings& findings)
      : source_(source), findings_(findings), token_(base::trim(source.credentials().secret)) {
    // NetBox's Copy button puts "Bearer" or "Token" before the token.
    token_.erase(0, token_.rfind(' ') + 1);
    source_.add_secret(token_);
  }

  Downloaded run() {
    for (const auto& [path, kind] : imported_lists) {
      TRY(auto records, read_list(path));
      lists_.push_back({std::string(kind), records.size()});
      for (boost::json::value& record : records) {
        kinds_.push_back(kind);
        for (const std::string_view time : {"created", "last_updated"})
          if (record.as_object().erase(time) > 0) findings_.ignore(std::string(time));
        records_.push_back(std::move(record));
      }
    }
    TRY_VOID(add_sites_of_locations());
    TRY_VOID(add_mac_addresses());
    std::vector<transfer::SourceField> fields = read_fields();
    std::vector<std::string> json_fields;
    for (const transfer::SourceField& one : fields)
      if (one.other_type == "json") json_fields.push_back(one.field.key);
    const boost::json::value document = std::move(records_);
    transfer::NetboxReader(std::move(json_fields)).document(document, findings_);
    findings_.warn_about_skipped();
    findings_.translate_positions([&](std::uint64_t position) {
      return std::pair(std::string(kinds_.at(position - 1)), id_in(document.at(position - 1)));
    });
    return Download{lists_, std::move(fields)};
  }

 private:
  using Added = std::expected<void, std::string>;
  using Interface = std::pair<std::string, std::uint64_t>;  // its model and its ID

  // Addresses come last, because they change most often.
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 11> imported_lists = {{
      {"ipam/vrfs", "VRFs"},
      {"dcim/sites", "sites"},
      {"tenancy/tenants", "tenants"},
      {"ipam/roles", "roles"},
      {"extras/tags", "tags"},
      {"ipam/vlan-groups", "VLAN groups"},
      {"ipam/vlans", "VLANs"},
      {"ipam/aggregates", "aggregates"},
      {"ipam/prefixes", "prefixes"},
      {"ipam/ip-ranges", "IP ranges"},
      {"ipam/ip-addresses", "IP addresses"},
  }};
  static constexpr std::string_view mac_list = "dcim/mac-addresses";
  static constexpr int page_size = 1000;  // NetBox's default MAX_PAGE_SIZE

  static std::uint64_t id_in(const boost::json::value& record, std::string_view key = "id") {
    return client::whole_number_of(client::member(record, key)).value_or(0);
  }

  // Pages are requested by ID, because an offset skips an object after a deletion. The URL in
  // `next` is not used, because it can name another host behind a proxy.
  std::expected<boost::json::array, std::string> read_list(std::string_view list) {
    const auto incomplete = [list](std::string_view cause) {
      return std::unexpected(
          fmt::format("the list {} is incomplete, because {}: try again, and check "
                      "any proxy in front of NetBox",
                      list, cause));
    };
    boost::json::array records;
    bool knows_start = true;
    for (std::uint64_t last_id = 0;;) {
      TRY(auto page,
          read_page(list, knows_start ? fmt::format("start={}", records.empty() ? 0 : last_id + 1)
                                      : fmt::format("ordering=id&id__gt={}", last_id)));
      const auto count = client::whole_number_of(client::member(page, "count"));
      const bool is_last = page.at("next").is_null();
      // Versions before 4.6 ignore `start`, which shows in their count.
      if (count && !is_last && std::exchange(knows_start, false)) continue;
      boost::json::array& results = page.at("results").as_array();
      if (is_last ? count.value_or(0) > results.size() : results.empty())
        return incomplete("a page has fewer objects than it announces");
      const bool is_only_page = is_last && records.empty();
      source_.note_progress(results.size());
      for (boost::json::value& record : results) {
        if (std::exchange(last_id, id_in(record)) >= id_in(record) && !is_only_page)
          return incomplete("its pages are not ordered by ID");
        records.push_back(std::move(record));
      }
      if (is_last) return records;
    }
  }

  // The result has the members `next` and `results`, and each result is an object with an ID.
  std::expected<boost::json::object, std::string> read_page(std::string_view list,
                                                            const std::string& query) {
    http::Request request;
    request.path =
        fmt::format("{}/{}/", source_.url().prefix.ends_with("/api") ? "" : "/api", list);
    request.query = fmt::format("limit={}&{}", page_size, query);
    if (!token_.empty()) request.headers.push_back({"Authorization", "Token " + token_});
    TRY(const auto response, source_.perform(request));
    if (response.status == 404 && list == mac_list) {
      findings_.warn(0, "MAC addresses are not imported, because that needs NetBox 4.2 or later");
      return boost::json::object{{"next", nullptr}, {"results", boost::json::array()}};
    }
    boost::json::value page = client::parse_or_null(response.body);
    const boost::json::array* const results = client::member(page, "results").if_array();
    const auto has_id = [list](const boost::json::value& record) {
      return list.ends_with("/choices") ? !client::member(record, "id").is_null()
                                        : id_in(record) > 0;
    };
    if (response.status == 200 && results != nullptr && page.as_object().contains("next") &&
        std::ranges::all_of(*results, has_id))
      return std::move(page.as_object());
    return std::unexpected(fmt::format(
        "{}. {}",
        source_.failure(request, response, client::view_of(client::member(page, "detail"))),
        advice_for(response.status)));
  }

  std::string_view advice_for(int status) const {
    if (status == 401 || status == 403)
      return source_.credentials().secret.empty()
                 ? "Give an API token with --source-secret-file or IPAM_SOURCE_SECRET"
                 : "Check the token, and its user's permission to view this list";
    if (status == 200 || status == 404) return "The response is not a NetBox list: check the URL";
    return "Check NetBox's log, and try again";
  }

  // Only a user who may write can list an installation's own statuses, so this finds those in use.
  transfer::SourceField status_field() const {
    transfer::SourceField source = transfer::status_field_of("status", "Address status");
    source.field.choices = {"active", "reserved", "deprecated", "dhcp", "slaac"};
    for (const boost::json::value& record : records_) {
      if (!record.as_object().contains("address")) continue;
      const boost::json::value& status = client::member(record, "status");
      transfer::add_choice(
          source, client::view_of(status.is_object() ? client::member(status, "value") : status));
    }
    return source;
  }

  std::vector<transfer::SourceField> read_fields() {
    std::vector<transfer::SourceField> fields = {status_field()};
    const auto records = read_list("extras/custom-fields");
    if (!records) {
      findings_.warn(0, "custom fields arrive without their definitions: " + records.error());
      return fields;
    }
    for (const boost::json::value& record : *records) {
      auto& source = fields.emplace_back(transfer::netbox_field_of(record.as_object()));
      if (source.field.type != ipam::FieldType::choice || source.field.kinds.empty()) continue;
      if (const auto added = add_choices(source, record); !added) source.obstacle = added.error();
    }
    return fields;
  }

  // The record of a choice set lacks its base choices, such as countries.
  Added add_choices(transfer::SourceField& source, const boost::json::value& record) {
    const std::string list = fmt::format("extras/custom-field-choice-sets/{}/choices",
                                         id_in(client::member(record, "choice_set")));
    for (std::size_t offset = 0; offset <= ipam::field_choices_max;) {
      TRY(const auto page, read_page(list, fmt::format("offset={}", offset)));
      const boost::json::array& results = page.at("results").as_array();
      for (const boost::json::value& choice : results)
        transfer::add_choice(source, client::text_of(choice.as_object(), "id"));
      if (page.at("next").is_null() || results.empty()) break;
      offset += results.size();
    }
    return {};
  }

  // A prefix or VLAN group whose scope is a location does not name the location's site.
  Added add_sites_of_locations() {
    const auto is_in_location = [](const boost::json::value& record) {
      return client::view_of(client::member(record, "scope_type")) == "dcim.location";
    };
    if (std::ranges::none_of(records_, is_in_location)) return {};
    TRY(const auto locations, read_list("dcim/locations"));
    std::map<std::uint64_t, boost::json::value> sites;
    for (const boost::json::value& location : locations)
      sites.emplace(id_in(location), client::member(location, "site"));
    for (boost::json::value& record : records_) {
      if (!is_in_location(record)) continue;
      if (const auto site = sites.find(id_in(record, "scope_id")); site != sites.end())
        record.as_object()["site"] = site->second;
      else
        findings_.ignore("site of a location that the token cannot view");
    }
    return {};
  }

  static Interface interface_of(const boost::json::value& record) {
    return {client::string_of(client::member(record, "assigned_object_type")),
            id_in(record, "assigned_object_id")};
  }

  // An address that several hosts share belongs to none of their MAC addresses.
  static bool takes_mac(const boost::json::value& record) {
    const auto role = client::view_of(client::member(client::member(record, "role"), "value"));
    return interface_of(record).first.ends_with("interface") &&
           !transfer::is_one_of(role, {"anycast", "vip", "vrrp", "hsrp", "glbp", "carp"}) &&
           client::view_of(client::member(client::member(record, "custom_fields"), "mac")).empty();
  }

  Added add_mac_addresses() {
    if (std::ranges::none_of(records_, takes_mac)) return {};
    TRY(const auto macs, read_list(mac_list));
    std::map<Interface, std::string> texts;
    for (const boost::json::value& mac : macs)
      texts[interface_of(mac)] += client::string_of(client::member(mac, "mac_address")) + " ";
    std::set<Interface> used;
    for (boost::json::value& record : records_) {
      const auto text = texts.find(interface_of(record));
      if (text == texts.end() || !takes_mac(record)) continue;
      used.insert(text->first);
      ipam::Metadata metadata;
      std::vector<std::string> ignored;
      transfer::keep_macs(metadata, base::trim(text->second), ignored);
      for (const auto& [key, value] : metadata) record.as_object()[key] = value;
      for (std::string& kind : ignored) findings_.ignore(std::move(kind));
    }
    SourceList list{"MAC addresses", macs.size()};
    for (const boost::json::value& mac : macs)
      if (!used.contains(interface_of(mac))) ++list.left_out;
    if (list.left_out > 0)
      findings_.ignore("MAC address without an IP address of its own", list.left_out);
    lists_.push_back(std::move(list));
    return {};
  }

  ImportSource& source_;
  transfer::Findings& findings_;
  std::string token_;
  boost::json::array records_;
  std::vector<std::string_view> kinds_;  // one for each record
  std::vector<SourceList> lists_;
};

}  // namespace

Downloaded download_netbox(ImportSource& source, transfer::Findings& findings) {
  return NetboxDownload(source, findings).run();
}

}  // namespace cli
