#include "cli/support/nat_columns.hpp"

#include <fmt/format.h>

#include <string>

namespace cli {
namespace {

// Returns a string such as "203.0.113.11:443".
// It names the VRF unless both ends are in 'default'.
std::string nat_end_text(const boost::json::object& row, bool is_outside) {
  const std::string ip = text_of(row, is_outside ? "outside_ip" : "inside_ip");
  if (ip.empty()) return text_of(row, "entry");
  const std::string port = text_of(row, is_outside ? "outside_port" : "inside_port");
  std::string text = ip;
  if (!port.empty()) text = fmt::format("{}:{}", ip.contains(':') ? "[" + ip + "]" : ip, port);
  if (text_of(row, "outside_vrf") != "default" || text_of(row, "vrf") != "default")
    text += fmt::format(" ({})", text_of(row, is_outside ? "outside_vrf" : "vrf"));
  return text;
}

}  // namespace

std::vector<Column> nat_columns_for_people() {
  const auto protocol = [](const boost::json::object& row) {
    const bool is_one_to_one =
        text_of(row, "protocol").empty() && !text_of(row, "outside_ip").empty();
    return is_one_to_one ? "1:1" : text_of(row, "protocol");
  };
  return {required({.title = "Outside",
                    .text = [](const auto& row) { return nat_end_text(row, true); },
                    .shrinks = true}),
          {.title = "Protocol", .text = protocol},
          {.title = "Inside", .text = [](const auto& row) { return nat_end_text(row, false); }},
          {.title = "Hostname", .text = field("hostname"), .shrinks = true},
          secondary({.title = "Owner", .text = field("owner"), .shrinks = true}),
          {.title = "Status", .text = field("status"), .is_state = true}};
}

}  // namespace cli
