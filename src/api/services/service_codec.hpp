// Defines an entry of the service table and its binary format. A node uses this format to save
// entries and to send them to other nodes. The decoder treats the bytes as untrusted. This code
// does no I/O.
//
// Format version 1 consists of the version (one byte), the fields() of a ServiceBatch as
// base/codec.hpp writes them, and the CRC32C of everything before it (four bytes).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/services/service_report.hpp"
#include "base/bytes.hpp"
#include "ipam/model/model.hpp"

namespace api {

// The maximum numbers of entries, in total and per token. They protect the memory of the nodes,
// because any caller with the role viewer can send reports.
inline constexpr std::size_t services_max = 2048;
inline constexpr std::size_t services_per_token_max = 256;
// The maximum size of an encoded batch. It is enough for a full table of the largest reports.
inline constexpr std::size_t service_batch_bytes_max = services_max * 5 * 1024;

struct Service {
  ipam::TokenId token = {};   // This is unset if the report needed no token.
  std::string reporter = {};  // This is the name of the token or of the person.
  std::string name = {};
  std::string kind = {};
  ipam::VrfId vrf = {};
  std::string target = {};
  ServiceStatus status = {};
  std::uint64_t interval_seconds = service_interval_seconds_default;
  ipam::TimeMs reported_at = 0;
  std::optional<ipam::TimeMs> last_success_at = {};

  static void fields(auto& it, auto visit) {
    visit(it.token, it.reporter, it.name, it.kind, it.vrf, it.target, it.status);
    visit(it.interval_seconds, it.reported_at, it.last_success_at);
  }
  friend bool operator==(const Service&, const Service&) = default;
};

// Returns the ID of the entry. Every node derives the same ID from the token and the name, so IDs
// need no coordination.
std::string service_id(const Service& service);

// Returns true if the entry satisfies all limits of service_report.hpp.
bool is_within_limits(const Service& service);

struct ServiceBatch {
  // The time at which the batch was written. All times in the batch come from the clock of the
  // writing node.
  ipam::TimeMs written_at = 0;
  std::vector<Service> services = {};
  std::vector<std::string> removed_ids = {};

  static void fields(auto& it, auto visit) { visit(it.written_at, it.services, it.removed_ids); }
  friend bool operator==(const ServiceBatch&, const ServiceBatch&) = default;
};

base::Bytes encode_services(const ServiceBatch& batch);
// Returns nothing if the bytes are damaged, have another version or exceed a limit.
std::optional<ServiceBatch> decode_services(base::BytesView bytes);

}  // namespace api
