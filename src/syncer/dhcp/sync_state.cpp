#include "syncer/dhcp/sync_state.hpp"

#include <fmt/format.h>

#include <string_view>

#include "base/text.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/installer.hpp"

namespace syncer::dhcp {

SyncState read_sync_state(const std::string& file) {
  const auto text = read_file(file + ".state");
  if (!text) return {};
  const boost::json::value json = client::parse_or_null(base::trim(*text, "# \n"));
  SyncState state{.reloaded_ms = client::whole_number_of(client::member(json, "reloaded_ms"))};
  // Releases up to 1.9.0 wrote a space after the ID.
  const std::string_view newest = client::view_of(client::member(json, "newest_allocation"));
  if (const auto revision = client::whole_number_of(client::member(json, "revision")))
    state.bookmark = {*revision, std::string(base::trim(newest, " ")),
                      client::string_of(client::member(json, "cursor"))};
  state.has_all_base_settings =
      client::member(json, "all_base_settings") == boost::json::value(true);
  state.has_boot_settings = client::member(json, "boot_settings") == boost::json::value(true);
  return state;
}

// The state is written as a comment line, because dnsmasq can be configured to read every file in
// the directory.
std::expected<void, std::string> write_sync_state(const std::string& file, const SyncState& state) {
  boost::json::object json;
  if (state.bookmark) {
    json["revision"] = state.bookmark->revision;
    json["newest_allocation"] = state.bookmark->newest_allocation;
    json["cursor"] = state.bookmark->cursor;
  }
  if (state.reloaded_ms) json["reloaded_ms"] = *state.reloaded_ms;
  if (state.has_all_base_settings) json["all_base_settings"] = true;
  if (state.has_boot_settings) json["boot_settings"] = true;
  return replace_file(file + ".state", fmt::format("# {}\n", boost::json::serialize(json)));
}

}  // namespace syncer::dhcp
