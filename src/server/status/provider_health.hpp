// Remembers whether this node can use its directory or OpenID Connect provider. NodeMetrics owns
// it. This code does no I/O.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

namespace server {

// No check can repeat a sign-in, and the next one may go to another node. Any successful call
// therefore clears a failure after this time.
inline constexpr std::chrono::minutes sign_in_failure_memory{15};

class ProviderHealth {
 public:
  using Time = std::chrono::milliseconds;  // The time since an arbitrary fixed moment.
  // How much of the provider a call uses. A success says nothing about the later stages.
  enum class Stage : std::uint8_t { cached_start, connection, sign_in };

  // The cause appears in /health, which needs no token, so it must name no person.
  void note_failure(Stage stage, std::string cause, Time now) {
    stage_ = stage;
    failure_ = std::move(cause);
    failed_at_ = now;
  }
  void note_success(Stage stage, Time now) {
    if (stage >= stage_ || now - failed_at_ >= sign_in_failure_memory) failure_.clear();
  }
  const std::string& failure() const { return failure_; }

 private:
  Stage stage_ = Stage::cached_start;
  std::string failure_;
  Time failed_at_{};
};

}  // namespace server
