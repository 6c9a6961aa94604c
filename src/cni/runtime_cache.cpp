#include "cni/runtime_cache.hpp"

#include <openssl/evp.h>

namespace cni {
namespace {

// Returns an empty string for invalid input. The input is JSON, so it does not end in zero bytes.
std::string decode_base64(const std::string& text) {
  std::string bytes(text.size(), '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(text.data()),
                      static_cast<int>(text.size())) < 0)
    return {};
  return bytes.substr(0, bytes.find('\0'));
}

}  // namespace

InUse attachments_in_use(const Config& config, const std::vector<CacheEntry>& entries) {
  InUse used;
  for (const CacheEntry& entry : entries) {
    const std::string network = string_of(member(entry.content, "networkName"));
    const Attachment attachment{string_of(member(entry.content, "containerId")),
                                string_of(member(entry.content, "ifName"))};
    if (!network.empty() && !attachment.container.empty() && !attachment.interface.empty()) {
      if (network == config.name) used.owners.insert(config.owner_of(attachment));
      used.has_entry = used.has_entry || network == config.name;
    } else if (entry.file_name.starts_with(config.name + "-")) {
      const std::string rest = entry.file_name.substr(config.name.size() + 1);
      for (std::size_t at = rest.find('-'); at != std::string::npos; at = rest.find('-', at + 1))
        used.owners.insert(config.owner_of({rest.substr(0, at), rest.substr(at + 1)}));
    }
  }
  return used;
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
