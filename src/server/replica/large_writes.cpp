#include "server/replica/large_writes.hpp"

#include <variant>

#include "ipam/rules/limits.hpp"
#include "raft/node/envelope.hpp"

namespace server {

bool LargeWrites::covers(const ipam::Command& command, std::size_t size) {
  return size >= command_bytes_min && size <= raft::command_bytes_max &&
         !command.idempotency.key.empty();
}

void LargeWrites::write(const ipam::Command& command, ipam::CommandVersion version,
                        const std::optional<ipam::BootGuard>& guard, base::SharedBytes bytes,
                        bool may_be_in_log, Written done) {
  const ipam::Command probe{.actor = command.actor,
                            .body = ipam::Transaction(),
                            .idempotency = command.idempotency,
                            .token = command.token,
                            .groups = command.groups};
  const Key key{command.idempotency.key, command.idempotency.request_hash};
  std::vector<Attempt>& attempts = attempts_[key];
  attempts.push_back({std::move(bytes), base::share(ipam::encode(probe, version, guard).value()),
                      ipam::check_limits(probe, version).error(), std::move(done)});
  if (attempts.size() > 1) return;
  if (may_be_in_log)
    send_probe(key);
  else
    send_command(key);
}

void LargeWrites::send_probe(const Key& key) {
  propose_(attempts_.at(key).front().probe, [this, key = key](WriteResult&& result) {
    const auto* const decided = std::get_if<Decided>(&result);
    const auto* const error = decided ? std::get_if<ipam::Error>(&decided->outcome) : nullptr;
    if (error != nullptr && *error == attempts_.at(key).front().if_key_is_unknown)
      send_command(key);
    else
      finish(key, std::move(result));
  });
}

void LargeWrites::send_command(const Key& key) {
  propose_(std::move(attempts_.at(key).front().command),
           [this, key = key](WriteResult&& result) { finish(key, std::move(result)); });
}

// Waiting attempts share a failure, or their timeouts would add up. They never share an outcome,
// because the state machine must check the token of each.
void LargeWrites::finish(const Key& key, WriteResult&& result) {
  std::vector<Attempt> attempts = std::move(attempts_.extract(key).mapped());
  if (const auto* const failure = std::get_if<WriteFailure>(&result)) {
    for (Attempt& attempt : attempts) attempt.done(*failure);
    return;
  }
  Written done = std::move(attempts.front().done);
  attempts.erase(attempts.begin());
  if (!attempts.empty()) {
    attempts_.emplace(key, std::move(attempts));
    send_probe(key);
  }
  done(std::move(result));
}

}  // namespace server
