// The load of `bench sustained`, for ipam and for PostgreSQL. Each client alternates between
// releasing a random host and allocating one with a random hostname, MAC address and owner.
#pragma once

#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "bench/postgres.hpp"
#include "bench/workloads.hpp"

namespace bench {

// The networks are consecutive /24s from 10.0.0.0, so each is half full on average.
constexpr std::size_t hosts_per_network = 128;

class HostTurnover : public Workload {
 public:
  // The first `networks * hosts_per_network` requests only allocate. `token` may be empty.
  // REQUIRES: the networks exist, and their IDs begin with net-1.
  HostTurnover(std::size_t networks, std::size_t clients, const std::string& token);

  std::string_view request(std::size_t client) override;
  // Throws if a request is rejected as invalid, or if an address is allocated twice.
  bool accept(std::size_t client, const http::Response& response) override;

 private:
  struct ActiveHost {
    std::string id;
    std::uint32_t address = 0;
  };
  struct Sender {
    std::string request;
    bool is_releasing = false;
  };

  std::string allocation();
  std::string release();

  const std::size_t networks_;
  const std::string headers_;
  std::uint64_t requests_count_ = 0;
  std::mt19937_64 random_;
  std::vector<Sender> senders_;
  std::vector<ActiveHost> hosts_;
  HeldAddresses held_;
};

// REQUIRES: there are at least as many hosts as clients.
PostgresLoad postgres_turnover(std::size_t networks, std::size_t clients);

}  // namespace bench
