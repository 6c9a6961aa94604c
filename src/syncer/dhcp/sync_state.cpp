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
  if (const auto revision = client::whole_number_of(client::member(json, "revision")))
    state.bookmark = {*revision, client::string_of(client::member(json, "newest_allocation"))};
  return state;
}

// The state is written as a comment line, because dnsmasq can be configured to read every file in
// the directory.
base::Result<base::Ok, std::string> write_sync_state(const std::string& file,
                                                     const SyncState& state) {
  boost::json::object json;
  if (state.bookmark) {
    json["revision"] = state.bookmark->revision;
    json["newest_allocation"] = state.bookmark->newest_allocation;
  }
  if (state.reloaded_ms) json["reloaded_ms"] = *state.reloaded_ms;
  return replace_file(file + ".state", fmt::format("# {}\n", boost::json::serialize(json)));
}

}  // namespace syncer::dhcp
