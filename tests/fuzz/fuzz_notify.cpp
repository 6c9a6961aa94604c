// Fuzzes the parsers of `ipam notify`. An accepted state file must survive a round trip. An
// accepted header must not break a request. Every event of an accepted page must print as one line
// in each format.
#include <cstdint>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "base/unicode.hpp"
#include "client/json.hpp"
#include "http/fields.hpp"
#include "syncer/notify/webhook.hpp"

namespace {

using namespace syncer::notify;

void check_formats(const Event& event) {
  for (const Format format : {Format::json, Format::text, Format::slack, Format::teams}) {
    Batch batch(format);
    batch.add(event);
    const std::string body = batch.body();
    ASSERT(body.find_first_of("\r\n") == std::string::npos);
    if (format != Format::json) ASSERT(base::is_utf8(body));
    if (is_chat(format)) ASSERT(client::parse_or_null(body).is_object());
    if (format == Format::slack) ASSERT(body.find_first_of("<>") == std::string::npos);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (const auto position = decode_state(text))
    ASSERT(decode_state(encode_state(*position)) == position);
  if (const auto start = parse_start(text); start && start->since != "now")
    ASSERT(decode_state(encode_state(*start)) == start);
  if (const auto keys = parse_secrets(text))
    for (const std::string& key : *keys) ASSERT(key.size() >= 24 && key.size() <= 64);
  if (const auto headers = parse_headers(text))
    for (const http::Header& header : *headers)
      ASSERT(http::is_token(header.name) && http::is_field_text(header.value));
  if (const auto url = parse_receiver_url(text))
    ASSERT(base::is_utf8(response_excerpt({*url}, text, 100)));
  const auto delay = parse_retry_after(text, 1'700'000'000'000);
  ASSERT(delay.count() >= 0 && delay <= retry_after_max);

  http::Response response;
  response.headers = {{"Link", "</?cursor=a>"}, {"X-Ipam-More", "false"}, {"X-Ipam-Start", "a"}};
  response.body = text;
  if (const auto page = read_page(response, {}))
    for (const Event& event : page->events) check_formats(event);
  return 0;
}
