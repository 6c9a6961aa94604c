#include "cli/support/imports/import_secrets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "client/json.hpp"

namespace cli {
namespace {

// Masks a title such as "vrf blue", "network 10.0.0.0/24 in blue" or "VLAN 5 in Leeds".
std::string masked_title(std::string_view title, const transfer::SecretMask& secrets) {
  const auto shown = [](std::string_view text, bool is_secret) {
    return is_secret ? transfer::masked_value : text;
  };
  const bool hides_group = secrets.hides("metadata.site") || secrets.hides("metadata.vlan_group");
  if (title.starts_with("VLAN group ")) {
    return secrets.hides("name") || hides_group
               ? fmt::format("VLAN group {}", transfer::masked_value)
               : std::string(title);
  }
  const std::string kind(base::take_until(title, ' '));
  const bool is_vlan = kind == "VLAN";
  if (!is_vlan && kind != "network" && kind != "allocation" && kind != "reservation") {
    const bool is_secret = secrets.hides("name") || secrets.hides("metadata." + kind);
    return fmt::format("{} {}", kind, shown(title, is_secret));
  }
  const std::string_view number = base::take_until(title, ' ');
  std::string text =
      fmt::format("{} {}", kind, shown(number, is_vlan && secrets.hides("metadata.vlan")));
  if (base::take_until(title, ' ') == "in") {
    text += fmt::format(" in {}", shown(title, is_vlan ? hides_group : secrets.hides("vrf")));
  }
  return text;
}

// An empty value stays empty. An array has the old and the new value of a field.
void mask_report_value(boost::json::value& value) {
  if (boost::json::array* const values = value.if_array()) {
    std::ranges::for_each(*values, mask_report_value);
  } else if (!client::view_of(value).empty()) {
    value = std::string(transfer::masked_value);
  }
}

void mask_report_row(boost::json::object& row, const transfer::SecretMask& secrets) {
  for (auto& member : row) {
    boost::json::value& value = member.value();
    if (member.key() == "detail") {
      value = secrets.masked(client::view_of(value));
    } else if (member.key() == "object" && !client::view_of(value).empty()) {
      value = masked_title(client::view_of(value), secrets);
    } else if (value.is_object()) {
      for (auto& field : value.get_object()) {
        if (secrets.hides(field.key())) {
          mask_report_value(field.value());
        }
      }
    }
  }
}

// `kind` is "sites", "tenants" or "vlans".
void mask_new_names(std::string_view kind, boost::json::value& names,
                    const transfer::SecretMask& secrets) {
  if (kind == "vlans") {
    for (boost::json::value& name : names.as_array()) {
      name = masked_title(client::view_of(name), secrets);
    }
  } else if (secrets.hides(kind == "sites" ? "metadata.site" : "metadata.tenant")) {
    mask_report_value(names);
  }
}

}  // namespace

void mask_import_report(boost::json::object& report, const transfer::SecretMask& secrets) {
  if (secrets.is_empty()) {
    return;
  }
  for (const char* const list : {"refused", "changes", "rows"}) {
    if (!client::member(report, list).is_array()) {
      continue;
    }
    for (boost::json::value& row : report[list].get_array()) {
      if (row.is_object()) {
        mask_report_row(row.get_object(), secrets);
      }
    }
  }
  if (client::member(report, "new").is_object()) {
    for (auto& kind : report["new"].get_object()) {
      if (client::member(kind.value(), "names").is_array()) {
        mask_new_names(kind.key(), kind.value().at("names"), secrets);
      }
    }
  }
}

}  // namespace cli
