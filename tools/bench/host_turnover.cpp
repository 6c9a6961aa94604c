#include "bench/host_turnover.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace bench {
namespace {

constexpr unsigned turnover_owners = 200;

constexpr const char* turnover_schema = R"(
CREATE TABLE hosts (address inet PRIMARY KEY, network int NOT NULL, hostname text NOT NULL,
  mac macaddr NOT NULL, owner text NOT NULL, created_at timestamptz NOT NULL DEFAULT now(),
  id bigserial);
CREATE INDEX ON hosts (hostname);
CREATE INDEX ON hosts (mac);
CREATE INDEX ON hosts (owner);
CREATE INDEX ON hosts (network);
CREATE TABLE audit (action text NOT NULL, host bigint NOT NULL, network int NOT NULL, address inet,
  hostname text, mac macaddr, owner text, key uuid NOT NULL UNIQUE DEFAULT gen_random_uuid(),
  written_at timestamptz NOT NULL DEFAULT now());
CREATE INDEX ON audit (host);
CREATE INDEX ON audit (network);
)";

// Returns one statement that makes a change to `hosts` and writes its audit row.
std::string audited_sql(std::string_view action, const std::string& change) {
  return fmt::format(
      "WITH host AS ({} RETURNING *) INSERT INTO audit "
      "SELECT '{}', id, network, address, hostname, mac, owner FROM host",
      change, action);
}

// A slot is the number of an address among those that are in use.
std::string address_sql(std::string_view slot) {
  return fmt::format("'10.0.0.1'::inet + ({0} / {1} * 256 + {0} % {1})", slot, hosts_per_network);
}

std::string insert_sql(std::string_view slot) {
  return fmt::format(
      "INSERT INTO hosts SELECT {0}, {1} / {2}, 'host-' || {3} || '.example.com', "
      "('02' || {3})::macaddr, 'team-' || floor(random() * {4})::int",
      address_sql(slot), slot, hosts_per_network,
      "lpad(to_hex((random() * 2 ^ 40)::bigint), 10, '0')", turnover_owners);
}

}  // namespace

HostTurnover::HostTurnover(std::size_t networks, std::size_t clients, const std::string& token)
    : networks_(networks),
      headers_(token.empty() ? "" : "Authorization: Bearer " + token + "\r\n"),
      random_(std::random_device()()),
      senders_(clients) {}

std::string_view HostTurnover::request(std::size_t client) {
  Sender& sender = senders_[client];
  const bool is_filled = requests_count_++ >= networks_ * hosts_per_network;
  sender.is_releasing = is_filled && !sender.is_releasing && !hosts_.empty();
  sender.request = sender.is_releasing ? release() : allocation();
  return sender.request;
}

bool HostTurnover::accept(std::size_t client, const http::Response& response) {
  if (!is_success_or_throw(response)) return false;
  if (senders_[client].is_releasing) return true;
  hosts_.push_back({text_of(response.body, "id"), address_of(response.body)});
  held_.take(hosts_.back().address);
  return true;
}

std::string HostTurnover::allocation() {
  const std::uint64_t mac = random_();
  const std::string body = fmt::format(
      R"({{"network_id":"net-{}","hostname":"host-{:010x}.example.com","owner":"team-{}",)"
      R"("mac":"02:{:02x}:{:02x}:{:02x}:{:02x}:{:02x}"}})",
      1 + random_() % networks_, random_() >> 24, random_() % turnover_owners, mac >> 32 & 255,
      mac >> 24 & 255, mac >> 16 & 255, mac >> 8 & 255, mac & 255);
  return request_bytes("POST", "/api/v1/allocations", body, headers_);
}

std::string HostTurnover::release() {
  std::swap(hosts_[random_() % hosts_.size()], hosts_.back());
  const ActiveHost host = std::move(hosts_.back());
  hosts_.pop_back();
  // Another client may get the address before this one sees the response.
  held_.give_back(host.address);
  return request_bytes("POST", "/api/v1/allocations/" + host.id + "/release", {}, headers_);
}

PostgresLoad postgres_turnover(std::size_t networks, std::size_t clients) {
  const std::size_t hosts = networks * hosts_per_network;
  const std::string slot = "CAST(:slot AS int)";
  PostgresLoad out;
  out.schema = turnover_schema;
  // This fills the empty table, and later replaces the hosts that a run released as it ended.
  const std::string free_slots = fmt::format(
      " FROM generate_series(0, {}) slot WHERE NOT EXISTS (SELECT FROM hosts WHERE address = {})",
      hosts - 1, address_sql("slot"));
  out.before_run = audited_sql("allocated", insert_sql("slot") + free_slots);
  // Each client has its own slots, so none waits for a row lock. \gset fails without a row.
  out.script = fmt::format(
      R"(\set step :step + 1
\if :step % 2 = 1
\set slot random(0, {}) * {} + :client_id
{} RETURNING host \gset
\else
{} RETURNING host, address \gset
\endif
)",
      hosts / clients - 1, clients,
      audited_sql("released", "DELETE FROM hosts WHERE address = " + address_sql(slot)),
      audited_sql("allocated", insert_sql(slot)));
  return out;
}

}  // namespace bench
