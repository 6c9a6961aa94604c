#include "cli/support/network_copy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/ascii.hpp"
#include "cli/support/drawing.hpp"
#include "cli/support/dry_run.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"

namespace cli {
namespace {

// A longer description is cut on a terminal, so that it leaves room for the VLAN.
constexpr std::size_t copy_description_width_max = 24;

// A network or a reservation of a copy.
struct CopiedPart {
  ipam::Address first;
  ipam::Address last;
  const boost::json::object* object = nullptr;
};

// Returns the copy and its contents in address order, with each network before its contents.
std::vector<CopiedPart> parts_of_copy(const boost::json::value& copy) {
  std::vector<CopiedPart> parts;
  const auto add = [&parts](const boost::json::value& value) {
    const auto text = [&value](const char* key) {
      return client::string_of(client::member(value, key));
    };
    const auto first = ipam::parse_address(text("start"));
    const auto last = ipam::parse_address(text("end"));
    if (const auto prefix = ipam::parse_prefix(text("cidr"))) {
      parts.push_back({prefix->base, prefix->last(), value.if_object()});
    } else if (first && last) {
      parts.push_back({*first, *last, value.if_object()});
    }
  };
  add(copy);
  const boost::json::value& contents = client::member(copy, "contents");
  for (const char* const key : {"networks", "reservations"}) {
    std::ranges::for_each(client::elements_of(client::member(contents, key)), add);
  }
  std::ranges::stable_sort(parts, [](const CopiedPart& a, const CopiedPart& b) {
    return a.first != b.first ? a.first < b.first : b.last < a.last;
  });
  return parts;
}

// Only the outermost network names its site, tenant and VRF, which its subnets share.
std::string copied_network_text(const boost::json::object& network, bool is_outermost,
                                const Canvas& canvas) {
  const auto metadata = [&network](const char* key) { return metadata_field(key)(network); };
  const std::string name = printable(description_or_name(network));
  const std::string vlan_name = metadata("vlan_name");
  std::vector<std::string> facts = {
      canvas.width == 0 ? name : cut(name, copy_description_width_max),
      prefixed("VLAN", metadata("vlan")) + (vlan_name.empty() ? "" : " (" + vlan_name + ")"),
      text_unless("status", "active")(network)};
  if (is_outermost) {
    facts.insert(facts.end(),
                 {prefixed("site", metadata("site")), prefixed("tenant", metadata("tenant")),
                  prefixed("VRF", text_unless("vrf", "default")(network))});
  }
  return joined(facts);
}

std::string copied_reservation_text(const boost::json::object& reservation, const Canvas& canvas) {
  const boost::json::array& tags = client::elements_of(client::member(reservation, "tags"));
  const bool is_pool = std::ranges::contains(tags, boost::json::value(ipam::dhcp_pool_tag));
  const std::string kind = is_pool ? "DHCP pool" : "reserved";
  const std::string start = text_of(reservation, "start");
  const std::string end = text_of(reservation, "end");
  std::string reason = printable(text_of(reservation, "reason"));
  if (base::equal_ignoring_case(reason, kind)) {
    reason.clear();
  } else if (canvas.width > 0) {
    reason = cut(reason, copy_description_width_max);
  }
  return joined({prefixed(kind, start == end ? start : start + "-" + end), reason});
}

// Returns the tags and the metadata that the row of a network or a reservation does not show.
std::vector<std::string> copied_values(const boost::json::object& part) {
  constexpr auto shown_keys =
      std::to_array<std::string_view>({"site", "tenant", "vlan", "vlan_name"});
  std::vector<std::string> tags;
  for (const boost::json::value& tag : client::elements_of(client::member(part, "tags"))) {
    if (part.contains("cidr") || client::string_of(tag) != ipam::dhcp_pool_tag) {
      tags.push_back(client::string_of(tag));
    }
  }
  std::vector<std::string> values;
  if (!tags.empty()) {
    values.push_back("tags: " + joined(tags));
  }
  if (const boost::json::object* const metadata = client::member(part, "metadata").if_object()) {
    for (const auto& entry : *metadata) {
      const std::string key(entry.key());
      const std::string value = client::string_of(entry.value());
      if (!value.empty() && !std::ranges::contains(shown_keys, key)) {
        values.push_back(printable(fmt::format("{}: {}", key, value)));
      }
    }
  }
  return values;
}

// Values share a row as long as they fit into it, and none is cut.
void add_rows_of_values(std::vector<TreeRow>& rows, std::size_t depth,
                        const boost::json::object& part, const Canvas& canvas) {
  const std::size_t first_row = rows.size();
  for (const std::string& value : copied_values(part)) {
    const std::string longer = rows.back().text + "; " + value;
    const std::size_t width = width_of(printable(longer, canvas), canvas);
    if (rows.size() > first_row && branch_width * depth + width <= canvas.width) {
      rows.back().text = longer;
    } else {
      rows.push_back({depth, "", {}, value});
    }
  }
}

void add_rows_of_copy(std::vector<TreeRow>& rows, const boost::json::value& copy,
                      const Canvas& canvas) {
  std::vector<ipam::Address> ends;  // The last addresses of the enclosing networks.
  for (const CopiedPart& part : parts_of_copy(copy)) {
    while (!ends.empty() && ends.back() < part.last) {
      ends.pop_back();
    }
    const boost::json::object& object = *part.object;
    if (!object.contains("cidr")) {
      rows.push_back({ends.size(), "", {}, copied_reservation_text(object, canvas)});
      add_rows_of_values(rows, ends.size() + 1, object, canvas);
      continue;
    }
    const std::string text = copied_network_text(object, ends.empty(), canvas);
    rows.push_back({ends.size(), text_of(object, "cidr"), {}, text});
    ends.push_back(part.last);
    add_rows_of_values(rows, ends.size(), object, canvas);
    if (const std::string gateway = text_of(object, "gateway"); !gateway.empty()) {
      rows.push_back({ends.size(), "", {}, prefixed("gateway", gateway)});
    }
  }
}

}  // namespace

OptionSpec like_option() {
  return {"like", 0, "NETWORK",
          "copy the subnets, gateways, reservations and settings of this network, given as a CIDR "
          "or an id. Its hosts are not copied, and other options override its values"};
}

OptionSpec keep_vlans_option() {
  return {
      .name = "keep-vlans",
      .help = "for renumbering: copy every subnet with its VLAN, site, tenant and other metadata",
      .needs = "like"};
}

ResponseBody post_networks(Context& context, const std::string& path, boost::json::object& body) {
  const auto model = context.arguments.get("like");
  if (model) {
    body["like"] = *model;
  }
  if (context.arguments.has("keep-vlans")) body["keep_vlans"] = true;
  return context.client.post(path, with_dry_run(context.arguments, body));
}

std::string draw_copies(const std::string& response, const Canvas& canvas) {
  const boost::json::value written = client::parse_or_null(response);
  std::vector<TreeRow> rows;
  const auto add = [&](const boost::json::value& network) {
    if (client::member(network, "contents").is_object()) {
      add_rows_of_copy(rows, network, canvas);
    }
  };
  add(written);
  std::ranges::for_each(client::elements_of(written), add);
  TreeDrawing drawing(canvas);
  for (const TreeRow& row : rows) {
    drawing.measure(row);
  }
  std::string text;
  for (const TreeRow& row : rows) {
    drawing.append_row(text, row);
  }
  return text;
}

}  // namespace cli
