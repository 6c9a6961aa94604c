#include "cni/runtime_cache.hpp"

#include <openssl/evp.h>

#include "cni/call.hpp"

namespace cni {
namespace {

// Decodes Base64, and returns an empty string for invalid input. The result is cut at the first
// zero byte to remove the padding, which is safe because the decoded text is JSON.
std::string decode_base64(const std::string& text) {
  std::string bytes(text.size(), '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(text.data()),
                      static_cast<int>(text.size())) < 0)
    return {};
  return bytes.substr(0, bytes.find('\0'));
}

// Returns the path of the cache entry's network namespace. If the entry has no `netns` field, the
// `sandbox` path in its CNI result is used. Older versions of libcni, such as the one in Debian
// 12's Podman, do not write `netns`.
std::string netns_of(const json::value& entry) {
  std::string netns = string_of(member(entry, "netns"));
  for (const json::value& interface : elements_of(member(member(entry, "result"), "interfaces")))
    if (netns.empty()) netns = string_of(member(interface, "sandbox"));
  return netns;
}

}  // namespace

std::optional<CachedAttachment> attachment_of(const CacheEntry& entry) {
  const auto text = [&entry](std::string_view key) {
    return string_of(member(entry.content, key));
  };
  CachedAttachment cached{text("networkName"),
                          {text("containerId"), text("ifName")},
                          netns_of(entry.content),
                          {},
                          addresses_of(member(entry.content, "result"))};
  if (cached.network.empty() || cached.attachment.container.empty() ||
      cached.attachment.interface.empty())
    return std::nullopt;
  for (const json::value& argument : elements_of(member(entry.content, "cniArgs")))
    if (const json::array& pair = elements_of(argument); pair.size() == 2)
      cached.arguments += string_of(pair[0]) + "=" + string_of(pair[1]) + ";";
  return cached;
}

std::vector<std::string> possible_owners(const Config& config, const std::string& file_name) {
  std::vector<std::string> owners;
  if (!file_name.starts_with(config.name + "-")) return owners;
  const std::string rest = file_name.substr(config.name.size() + 1);
  for (std::size_t at = rest.find('-'); at != std::string::npos; at = rest.find('-', at + 1))
    owners.push_back(config.owner_of({rest.substr(0, at), rest.substr(at + 1)}));
  return owners;
}

std::vector<PluginSection> sections_of(const json::value& configuration) {
  std::vector<PluginSection> sections;
  const auto add = [&](const json::value& plugin) {
    const json::value& section = member(plugin, "ipam");
    if (string_of(member(section, "type")) == plugin_name)
      sections.push_back({string_of(member(configuration, "name")), section});
  };
  add(configuration);
  for (const json::value& plugin : elements_of(member(configuration, "plugins"))) add(plugin);
  return sections;
}

std::vector<PluginSection> sections_of(const CacheEntry& entry) {
  return sections_of(parse_or_null(decode_base64(string_of(member(entry.content, "config")))));
}

}  // namespace cni
