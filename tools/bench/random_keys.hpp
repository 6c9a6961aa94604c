// Wraps a workload and adds a random Idempotency-Key header to each request, to imitate a client
// that retries. The load generator retries a failed request with the same key.
#pragma once

#include <cstdint>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "bench/http_load.hpp"

namespace bench {

// Each key is 128 random bits in the format of a UUID. The operating system seeds the generator,
// so keys do not repeat in another round or run.
class WithRandomKeys : public Workload {
 public:
  // REQUIRES: `inner` outlives this object.
  WithRandomKeys(Workload& inner, std::size_t clients);

  std::string_view request(std::size_t client) override;
  bool accept(std::size_t client, const http::Response& response) override {
    return inner_.accept(client, response);
  }
  std::uint64_t keys_count() const { return keys_count_; }

 private:
  Workload& inner_;
  std::mt19937_64 random_;
  std::vector<std::string> requests_;  // Each client's current request.
  std::uint64_t keys_count_ = 0;
};

}  // namespace bench
