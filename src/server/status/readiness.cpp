#include "server/status/readiness.hpp"

#include <utility>

namespace server {
namespace {

using namespace std::chrono_literals;

// A read counts as prompt if it completes within this time. A read takes about a second if the
// leader is on another continent, so a node that is slower than this is still catching up.
constexpr auto prompt = 2s;
constexpr auto pause_after_answer = 500ms;
constexpr auto pause_after_failure = 50ms;
// A node counts as ready for this long after a prompt read. That is enough time for three more
// reads, or for one read that is lost and repeated.
constexpr auto answer_holds = 3s;

}  // namespace

void Readiness::stop() {
  stopped_ = true;
  pause_.cancel();
}

bool Readiness::answers() const {
  const auto now = Clock::now();
  return answered_ != Clock::time_point() && now - answered_ < answer_holds &&
         (!waits_since_ || now - *waits_since_ < prompt);
}

std::optional<std::chrono::seconds> Readiness::data_age() const {
  if (answered_ == Clock::time_point()) return std::nullopt;
  return std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - answered_);
}

void Readiness::ask() {
  if (stopped_) return;
  waits_since_ = Clock::now();
  node_.read([this](bool ok) { on_answer(ok); });
}

void Readiness::on_answer(bool ok) {
  if (stopped_) return;
  const auto now = Clock::now();
  const bool is_ready = ok && now - *std::exchange(waits_since_, std::nullopt) < prompt;
  has_succeeded_ = ok;
  if (is_ready) answered_ = now;
  pause_.expires_after(is_ready ? pause_after_answer : pause_after_failure);
  pause_.async_wait([this](const std::error_code& ec) {
    if (!ec) ask();
  });
}

}  // namespace server
