// Encodes and compares the settings that must match on all nodes. Nodes send these settings to each
// other as a string such as "auth=off,history-retention=400".
// It must fit into raft::note_bytes_max, and it is sent before the peer has authenticated.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace server {

struct ServerOptions;

// Encodes the settings that the table in settings.cpp marks with `must_match` or an
// `access_group`. It reads the files whose content is compared.
std::string shared_settings(const ServerOptions& options);

// Replaces the value of one option in encoded settings. An empty value removes the option.
std::string with_shared_setting(std::string_view settings, std::string_view option,
                                std::string_view value);

// Describes how a peer's encoded settings (`of_peer`) differ from this node's (`own`). `peer` is a
// name such as "node 2". Returns an empty string if the settings match. A setting that only one
// node sends is skipped, because the other node runs a version that does not send it.
std::string describe_differences(std::string_view own, std::string_view peer,
                                 std::string_view of_peer);

// Returns the longest period that the encoded settings of the `nodes` give for `option`, which is
// a number of days. Returns 0, which keeps everything, if one of them has 0 or lacks the option.
std::int64_t longest_retention_ms(std::string_view option, std::span<const std::string> nodes);

}  // namespace server
