// Fuzzes the input of the CNI plugin and the cache entries of `ipam cni gc`. The first line of the
// input is CNI_ARGS, and the rest is JSON.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "cni/output.hpp"
#include "cni/runtime_cache.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string arguments(text.substr(0, text.find('\n')));
  const cni::CacheEntry entry{arguments.substr(0, 255),
                              cni::parse_or_null(text.substr(arguments.size()))};
  (void)cni::sections_of(entry);
  (void)cni::attachment_of(entry);
  for (const std::string command : {"ADD", "DEL", "CHECK", "GC"}) {
    const cli::Environment environment{[&](const std::string& name) {
      if (name == "CNI_ARGS") return std::optional(arguments);
      return std::optional<std::string>(name == "CNI_COMMAND" ? command : "a");
    }};
    const auto call = cni::read_call(environment, entry.content, "node");
    const std::string output =
        call ? cni::result_json(*call, {{}})
             : cni::error_json(command, cni::version_of(entry.content), call.error());
    ASSERT(cni::parse_or_null(output).is_object());
    if (!call) continue;
    for (const std::string& owner : cni::possible_owners(call->config, entry.file_name))
      ASSERT(owner.starts_with(call->config.owner_prefix()));
  }
  return 0;
}
