#include "bench/random_keys.hpp"

namespace bench {
namespace {

std::mt19937_64 seeded_generator() {
  std::random_device device;
  std::seed_seq seed{device(), device(), device(), device()};
  return std::mt19937_64(seed);
}

void append_uuid(std::string& out, std::mt19937_64& random) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::uint64_t bits = 0;
  for (unsigned i = 0; i < 32; ++i) {
    if (i % 16 == 0) bits = random();
    if (i == 8 || i == 12 || i == 16 || i == 20) out += '-';
    out += digits[bits % 16];
    bits /= 16;
  }
}

}  // namespace

WithRandomKeys::WithRandomKeys(Workload& inner, std::size_t clients)
    : inner_(inner), random_(seeded_generator()), requests_(clients) {}

std::string_view WithRandomKeys::request(std::size_t client) {
  const std::string_view plain = inner_.request(client);
  const std::size_t line_end = plain.find("\r\n");
  std::string& out = requests_[client];
  out.assign(plain.substr(0, line_end));
  out += "\r\nIdempotency-Key: ";
  append_uuid(out, random_);
  out += plain.substr(line_end);
  ++keys_count_;
  return out;
}

}  // namespace bench
