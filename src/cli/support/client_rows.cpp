#include "cli/support/client_rows.hpp"

#include "cli/common/object_text.hpp"
#include "cli/common/shown_time.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace cli {
namespace {

// A hostname has no space, and neither a filter nor an address is a part of one.
bool may_name_client(const std::string& text) {
  constexpr std::size_t name_bytes_max = 254;
  if (text.empty() || text.size() >= 3 * ipam::duid_bytes_max) return false;
  if (ipam::parse_mac(text) && !ipam::parse_address(text)) return true;
  const bool begins_address =
      text.contains('.') && text.find_first_not_of("0123456789.") == std::string::npos;
  if (begins_address || ipam::parse_address(text)) return false;
  return ipam::parse_duid(text) ||
         (text.size() <= name_bytes_max && text.find_first_of(" =/\"*") == std::string::npos);
}

}  // namespace

std::vector<Column> client_columns_for_people() {
  const auto identifier = [](const boost::json::object& client) {
    return text_of(client, text_of(client, "mac").empty() ? "duid" : "mac");
  };
  const auto until = [](const boost::json::object& client) {
    const std::string time = text_of(client, "until");
    return time.empty() ? "seen today" : shown_time(time);
  };
  const auto duid = [](const boost::json::object& client) {
    return text_of(client, "mac").empty() ? "" : text_of(client, "duid");
  };
  return {{.title = "Client", .text = identifier, .shrinks = true},
          {.title = "Hostname", .text = field("hostname"), .shrinks = true},
          time_column("From", "from"),
          {.title = "Left by", .text = until},
          secondary({.title = "DUID", .text = duid})};
}

boost::json::object find_clients(Context& context, const std::string& text,
                                 const std::string& limit) {
  if (!may_name_client(text)) return {};
  const auto body = context.client.get("/observations/clients", {{"q", text}, {"limit", limit}});
  if (body) return client::object_of(client::parse_or_null(*body));
  if (body.error().status != 404)
    context.client.warn("DHCP clients were not searched: " + body.error().message);
  return {};
}

void note_limits_of_clients(Context& context, const boost::json::value& response) {
  if (const std::string note = text_of(response, "clients_note"); !note.empty())
    context.io.print_note("Note: " + printable(note));
  if (client::member(response, "more_clients") == true)
    context.io.print_note("Note: there are more DHCP clients than are shown.");
}

}  // namespace cli
