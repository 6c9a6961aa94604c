// Keeps the retry of a large command out of the log, where each copy could block a slow link for a
// minute. Replica owns this object. This code does no I/O.
//
// A probe goes first, which is an empty transaction with the same idempotency key. The log orders
// it after any attempt that the leader has appended. It returns the outcome of a known key, and
// otherwise fails without storing the key. Only then is the command proposed. A lookup in the local
// state was rejected, because it misses an attempt that another node has sent and that is pending.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "ipam/model/command.hpp"
#include "server/replica/write_result.hpp"

namespace server {

class LargeWrites {
 public:
  // A smaller command crosses the slowest supported link in less than a second.
  static constexpr std::size_t command_bytes_min = 64 << 10;

  using Propose = std::function<void(base::SharedBytes, Written)>;
  explicit LargeWrites(Propose propose) : propose_(std::move(propose)) {}

  // Returns whether a command of this encoded size should go through write().
  static bool covers(const ipam::Command& command, std::size_t size);
  // `bytes` is the command, encoded with `version` and `guard`. `may_be_in_log` is false if the
  // caller knows that no log entry has the key, which saves the probe.
  void write(const ipam::Command& command, ipam::CommandVersion version,
             const std::optional<ipam::BootGuard>& guard, base::SharedBytes bytes,
             bool may_be_in_log, Written done);

 private:
  using Key = std::pair<std::string, std::uint64_t>;  // the idempotency key and the request's hash
  struct Attempt {
    base::SharedBytes command, probe;
    ipam::Error if_key_is_unknown;
    Written done;
  };

  void send_probe(const Key& key);
  void send_command(const Key& key);
  void finish(const Key& key, WriteResult&& result);

  const Propose propose_;
  // The first attempt of each key is in flight, and the others wait for it. Each attempt is an open
  // request, so the limits on requests bound their number.
  std::map<Key, std::vector<Attempt>> attempts_;
};

}  // namespace server
