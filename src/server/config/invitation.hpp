// An invitation holds everything that the data directory of a new node needs.
//
// Version 1 is one line of fields that are separated by dots: "ipam_invitation_1", cluster.json,
// the name and the content of each file, and the SHA-256 of all text before the last dot. The
// checksum is hexadecimal, and the fields between the first and the last are in base64url.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <string>
#include <string_view>

#include "server/config/cluster_config.hpp"

namespace server {

// This leaves room for several complete bundles of public CAs.
inline constexpr std::size_t invitation_bytes_max = 4u << 20;

struct Invitation {
  ClusterConfig config;
  std::map<std::string, std::string> files = {};  // The key is a name in the data directory.
};

// Returns true for a name without a directory that is neither cluster.json nor that of a database.
bool is_free_file_name(std::string_view name);

// Reads the cluster ID, the keys and the shared settings of the member whose cluster.json is
// `file`. The caller adds the new node's identity and the members.
std::expected<Invitation, std::string> draft_invitation(const ClusterConfig& member,
                                                        const std::string& file);

std::string encode_invitation(const Invitation& invitation);

// Ignores white space, which mail and terminals add. The result never bootstraps a cluster, and
// names no file outside its directory. An error never quotes a key.
std::expected<Invitation, std::string> decode_invitation(std::string_view text);

}  // namespace server
