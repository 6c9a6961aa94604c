#include "syncer/dns/keytab.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>

#include "base/ascii.hpp"
#include "syncer/dns/wire.hpp"

namespace syncer::dns {
namespace {

constexpr std::string_view keytab_magic = "\x05\x02";

struct KeytabEntry {
  Principal principal;
  bool is_service = false;
};

// Returns false if the part is empty or has a control character.
bool append_principal_part(std::string& text, std::string_view part) {
  for (const char c : part) {
    if (c == '/' || c == '@' || c == '\\') text += '\\';
    text += c;
  }
  return !part.empty() && std::ranges::none_of(part, [](unsigned char c) { return c < ' '; });
}

std::optional<KeytabEntry> parse_keytab_entry(std::string_view bytes) {
  // These are the name's type, the timestamp, the key's version and the encryption type.
  constexpr std::size_t bytes_before_key = 4 + 4 + 1 + 2;
  WireReader reader(bytes, 0);
  const std::uint32_t components = reader.number(2);
  KeytabEntry entry{{}, components > 1};
  if (!append_principal_part(entry.principal.realm, reader.counted_bytes())) return std::nullopt;
  for (std::uint32_t i = 0; i < components; ++i) {
    if (i > 0) entry.principal.name += '/';
    if (!append_principal_part(entry.principal.name, reader.counted_bytes())) return std::nullopt;
  }
  reader.bytes(bytes_before_key);
  if (components == 0 || reader.counted_bytes().empty()) return std::nullopt;
  return entry;
}

}  // namespace

bool is_keytab(std::string_view bytes) { return bytes.starts_with(keytab_magic); }

std::expected<Principal, std::string> principal_in_keytab(std::string_view bytes) {
  const auto damaged = std::unexpected(
      std::string("the keytab is empty or damaged; export it again, and copy it as a binary file"));
  if (!is_keytab(bytes)) return damaged;
  std::optional<KeytabEntry> chosen;
  WireReader reader(bytes, keytab_magic.size());
  while (reader.position() < bytes.size()) {
    // A negative size marks a deleted entry, and zero marks the end.
    const std::int64_t size = static_cast<std::int32_t>(reader.number(4));
    const std::string_view content = reader.bytes(static_cast<std::size_t>(std::abs(size)));
    if (!reader.is_valid()) return damaged;
    if (size == 0) break;
    if (size < 0) continue;
    const auto entry = parse_keytab_entry(content);
    if (!entry) return damaged;
    if (chosen && entry->is_service) continue;
    if (chosen && !chosen->is_service &&
        base::lower_case(entry->principal.text()) != base::lower_case(chosen->principal.text()))
      return std::unexpected(std::string(
          "the keytab has the keys of several accounts; export only one account into a new file"));
    chosen = entry;  // New keys are appended, so the last spelling is the current one.
  }
  if (!chosen) return damaged;
  return chosen->principal;
}

}  // namespace syncer::dns
