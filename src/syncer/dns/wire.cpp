#include "syncer/dns/wire.hpp"

// Without <stdbool.h>, ldns defines `bool` as a macro.
#include <stdbool.h>  // NOLINT(modernize-deprecated-headers)

#include <fmt/format.h>
#include <ldns/ldns.h>

#include <memory>

#include "base/ascii.hpp"

namespace syncer::dns {

std::string big_endian(std::uint64_t value, int bytes) {
  std::string text;
  for (int i = bytes - 1; i >= 0; --i) text += static_cast<char>(value >> (8 * i));
  return text;
}

std::string with_length(std::string_view bytes) {
  std::string text = big_endian(bytes.size(), 2);
  text += bytes;
  return text;
}

std::string wire_name(std::string_view name) {
  const std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)> field(
      ldns_dname_new_frm_str(base::lower_case(name).c_str()), ldns_rdf_deep_free);
  if (!field) return {};
  return {reinterpret_cast<const char*>(ldns_rdf_data(field.get())), ldns_rdf_size(field.get())};
}

std::string_view WireReader::bytes(std::size_t count) {
  is_valid_ = is_valid_ && count <= message_.size() - position_;
  if (!is_valid_) return {};
  position_ += count;
  return message_.substr(position_ - count, count);
}

std::uint32_t WireReader::number(std::size_t size) {
  std::uint32_t value = 0;
  for (const char byte : bytes(size)) value = value << 8 | static_cast<unsigned char>(byte);
  return value;
}

std::string WireReader::name() {
  ldns_rdf* parsed = nullptr;
  const auto* const data = reinterpret_cast<const std::uint8_t*>(message_.data());
  is_valid_ = is_valid_ &&
              ldns_wire2dname(&parsed, data, message_.size(), &position_) == LDNS_STATUS_OK &&
              position_ <= message_.size();
  const std::unique_ptr<ldns_rdf, void (*)(ldns_rdf*)> field(parsed, ldns_rdf_deep_free);
  if (!is_valid_) return {};
  std::string_view labels(reinterpret_cast<const char*>(ldns_rdf_data(parsed)),
                          ldns_rdf_size(parsed));
  std::string text;
  while (!labels.empty() && labels.front() != 0) {
    const std::string_view label = labels.substr(1, static_cast<unsigned char>(labels.front()));
    if (!text.empty()) text += '.';
    for (const char c : label) {
      if (c > ' ' && c <= '~' && c != '.' && c != '\\')
        text += c;
      else
        text += fmt::format("\\{:03}", static_cast<unsigned>(static_cast<unsigned char>(c)));
    }
    labels.remove_prefix(label.size() + 1);
  }
  return text;
}

}  // namespace syncer::dns
