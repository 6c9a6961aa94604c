#include "api/services/service_codec.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/sha256.hpp"

namespace api {
namespace {

constexpr std::uint8_t service_format_version = 1;
constexpr std::size_t service_checksum_bytes = 4;
constexpr std::size_t service_id_digits = 16;

// Accepts times up to the year 9999, the last year of RFC 3339. The bound also keeps sums of times
// from overflowing.
bool is_service_time(ipam::TimeMs time) { return time >= 0 && time < 253'402'300'800'000; }

bool is_service_text(const std::string& text) { return as_service_text(text) == text; }

// Decodes a list and checks each element with `is_allowed`. Decoding stops at the first invalid
// element, so that a short input cannot use much memory.
template <class Element, class Check>
void get_checked(base::Decoder& in, std::vector<Element>& elements, Check is_allowed) {
  const std::size_t count = in.count(1);
  if (count > services_max) in.fail();
  while (in.ok() && elements.size() < count) {
    base::get(in, elements.emplace_back());
    if (in.ok() && !is_allowed(elements.back())) in.fail();
  }
}

}  // namespace

// The ID is a hash of the token, the service name and the reporter. Including the reporter gives
// separate entries to people who share one token. The reporter is omitted if there is no token,
// because its name then depends on how the database was opened.
std::string service_id(const Service& service) {
  const std::string key = fmt::format("{}/{}/{}", service.token.value(), service.name,
                                      service.token ? service.reporter : "");
  return "service-" + base::to_hex(base::sha256(key)).substr(0, service_id_digits);
}

bool is_within_limits(const Service& service) {
  const ServiceStatus& status = service.status;
  const auto has_valid_name = [](const auto& count) { return is_service_word(count.first); };
  return is_service_text(service.reporter) && is_service_name(service.name) &&
         is_service_word(service.kind) && service.vrf && is_service_text(service.target) &&
         is_valid(status.state) && status.counts.size() <= service_counts_max &&
         std::ranges::all_of(status.counts, has_valid_name) &&
         status.messages.size() <= service_messages_max &&
         std::ranges::all_of(status.messages, is_service_text) && service.interval_seconds > 0 &&
         service.interval_seconds <= service_interval_seconds_max &&
         is_service_time(service.reported_at) &&
         is_service_time(service.last_success_at.value_or(0));
}

base::Bytes encode_services(const ServiceBatch& batch) {
  base::Encoder out(service_format_version);
  out.u8(service_format_version);
  base::put(out, batch);
  out.u32(base::crc32c(out.view()));
  ASSERT(out.ok());
  return out.take();
}

std::optional<ServiceBatch> decode_services(base::BytesView bytes) {
  if (bytes.size() < service_checksum_bytes || bytes.size() > service_batch_bytes_max)
    return std::nullopt;
  const base::BytesView content = bytes.substr(0, bytes.size() - service_checksum_bytes);
  if (base::ByteReader(bytes.substr(content.size())).u32() != base::crc32c(content))
    return std::nullopt;
  base::Decoder in(content, service_format_version);
  if (in.u8() != service_format_version) return std::nullopt;
  ServiceBatch batch;
  base::get(in, batch.written_at);
  get_checked(in, batch.services, is_within_limits);
  get_checked(in, batch.removed_ids, is_service_name);
  if (!in.at_end() || !is_service_time(batch.written_at)) return std::nullopt;
  return batch;
}

}  // namespace api
