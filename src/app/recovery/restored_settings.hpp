// Applies what a backup knows about its source to the directory that `ipam restore` or `ipam
// cluster create --from` is filling.
#pragma once

#include <expected>
#include <filesystem>
#include <optional>
#include <string>

#include "server/config/cluster_config.hpp"
#include "state/copies/provenance.hpp"

namespace server {

// Lengthens the retention so that nothing is deleted earlier than at the source. The caller writes
// `cluster`, which is null for a standalone server. Returns a note for the user, or an empty string
// if the source's retention applied anyway.
std::expected<std::string, std::string> inherit_retention(
    const std::optional<state::Provenance>& source, ClusterConfig* cluster,
    const std::filesystem::path& directory);

// Returns a warning if the source had another CA than the invitation, or else an empty string.
// REQUIRES: the invitation's files are in `directory`.
std::string compare_authorities(const state::Provenance& source, const ClusterConfig& invited,
                                const std::filesystem::path& directory);

}  // namespace server
