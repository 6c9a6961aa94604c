// Follows the change stream of a cluster for a long-running client. It uses the next node if one
// fails, and it notices SIGTERM and SIGINT. It blocks, and it runs on the command's only thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cli/client/client.hpp"

namespace syncer {

using Clock = std::chrono::steady_clock;

// Describes why Follower::wait() returned.
struct Wakeup {
  enum class Kind : std::uint8_t {
    changes,   // `events` holds everything that has arrived.
    deadline,  // Nothing arrived in time.
    lost,      // The stream failed, ended or fell silent. Read the plan again, then call follow().
    stop,      // The process was asked to end.
  };
  Kind kind = Kind::deadline;
  std::vector<std::string> events = {};  // The JSON of each event, oldest first.
  std::uint64_t revision = 0;            // The stream has covered everything up to this revision.
  std::string reason = {};               // Why the stream was lost.
};

class Follower {
 public:
  // `client` outlives the follower. SIGTERM and SIGINT are caught while the follower lives.
  explicit Follower(cli::Client& client);
  Follower(const Follower&) = delete;
  Follower& operator=(const Follower&) = delete;
  ~Follower();

  // Follows /watch after `revision`, with the additional parameters in `query`, and replaces any
  // earlier stream. A failure is reported by the next wait().
  void follow(std::uint64_t revision, const cli::Query& query = {});

  // Waits until events arrive, the stream is lost, a stop signal arrives or the deadline passes.
  // After `lost`, there is no stream until follow() is called again, and the client prefers the
  // next node.
  Wakeup wait(Clock::time_point deadline);

  // Returns whether SIGTERM or SIGINT has arrived. Long operations check this between their steps.
  bool is_stopping() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace syncer
