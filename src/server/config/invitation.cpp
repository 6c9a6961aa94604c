#include "server/config/invitation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>
#include <vector>

#include "base/file.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "client/endpoint.hpp"
#include "net/base64.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/settings.hpp"

namespace server {
namespace {

constexpr std::string_view invitation_prefix = "ipam_invitation_";
constexpr std::string_view invitation_version = "1";

bool has_exactly_its_files(const Invitation& invitation) {
  std::set<std::string> needed{std::string(cluster_secret_name)};
  for (const Setting& setting : server_settings()) {
    const auto given = invitation.config.settings.find(std::string(setting.file_key));
    if (setting.is_file() && given != invitation.config.settings.end())
      needed.insert(given->second);
  }
  return needed.size() == invitation.files.size() &&
         std::ranges::all_of(needed, [&invitation](const std::string& name) {
           return is_free_file_name(name) && invitation.files.contains(name);
         });
}

}  // namespace

bool is_free_file_name(std::string_view name) {
  return !name.empty() && client::percent_encode(name) == name && !name.starts_with('.') &&
         !name.starts_with("raft.") && !name.starts_with("state.") && name != cluster_config_name;
}

std::expected<Invitation, std::string> draft_invitation(const ClusterConfig& member,
                                                        const std::string& file) {
  namespace fs = std::filesystem;
  const fs::path folder = fs::path(file).parent_path();
  Invitation invitation;
  invitation.config.cluster_id = member.cluster_id;
  invitation.config.join = true;
  for (const Setting& setting : server_settings()) {
    const auto given = member.settings.find(std::string(setting.file_key));
    if (setting.is_local || given == member.settings.end()) continue;
    auto& [key, value] = *invitation.config.settings.insert(*given).first;
    if (!setting.is_file()) continue;
    const fs::path path = folder / value;
    const auto content = base::read_file(path, invitation_bytes_max);
    if (!content)
      return std::unexpected(
          fmt::format("cannot read {}: {}", path.string(), content.error().message()));
    if (!is_free_file_name(value)) value = key;
    invitation.files[value] = *content;
  }
  const auto named = member.settings.find("cluster_secret_file");
  const fs::path secret_file = named != member.settings.end()
                                   ? folder / named->second
                                   : fs::path(data_directory(member, file)) / cluster_secret_name;
  TRY(const std::string secret, read_cluster_secret(secret_file));
  invitation.files[std::string(cluster_secret_name)] = secret + "\n";
  return invitation;
}

std::string encode_invitation(const Invitation& invitation) {
  std::string text = fmt::format("{}{}.", invitation_prefix, invitation_version) +
                     net::encode_base64url(serialize_cluster_config(invitation.config));
  for (const auto& [name, content] : invitation.files)
    text += fmt::format(".{}.{}", net::encode_base64url(name), net::encode_base64url(content));
  return fmt::format("{}.{}\n", text, base::to_hex(base::sha256(text)));
}

std::expected<Invitation, std::string> decode_invitation(std::string_view text) {
  const auto refuse = [](const char* reason) { return std::unexpected(std::string(reason)); };
  constexpr const char* damaged = "the invitation is incomplete or damaged; copy it again";
  if (text.size() > invitation_bytes_max) return refuse("an invitation can have at most 4 MiB");
  std::string line(text);
  std::erase_if(line, [](char c) { return c == ' ' || (c >= '\t' && c <= '\r'); });
  if (!line.starts_with(invitation_prefix))
    return refuse("this is not an invitation; create one with `ipam cluster invite`");
  std::string_view body = std::string_view(line).substr(0, line.rfind('.'));
  if (line.substr(body.size()) != "." + base::to_hex(base::sha256(body))) return refuse(damaged);
  if (base::take_until(body, '.').substr(invitation_prefix.size()) != invitation_version)
    return refuse("the invitation is from a newer version of ipam; upgrade this machine");
  std::vector<std::string> fields;
  for (const std::string_view field : base::split(body, ".")) {
    auto bytes = net::decode_base64url(field);
    if (!bytes) return refuse(damaged);
    fields.push_back(std::move(*bytes));
  }
  if (fields.size() % 2 == 0) return refuse(damaged);
  Invitation invitation;
  TRY(invitation.config, parse_cluster_config(fields[0], "this version cannot use the invitation"));
  for (std::size_t i = 1; i < fields.size(); i += 2) invitation.files[fields[i]] = fields[i + 1];
  const ClusterConfig& config = invitation.config;
  if (config.initial_members.contains(config.node_id) || !has_exactly_its_files(invitation))
    return refuse(damaged);
  return invitation;
}

}  // namespace server
