// Makes one attempt to deliver a batch to a URL, a program or standard output. It blocks, and it
// runs on the command's main thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <memory>
#include <string>

#include "cli/common/command_error.hpp"
#include "client/wait_limits.hpp"
#include "syncer/notify/options.hpp"

namespace syncer::notify {

inline constexpr std::chrono::seconds delivery_time_max{30};

ipam::TimeMs wall_time_ms();

// The result of one delivery attempt. Its strings never contain the URL's path, a header or a
// secret.
struct Attempt {
  bool is_delivered = false;
  std::string text = {};  // Describes the response or the failure in one line.
  // True if the receiver was reached but refused the delivery. The content of the events may then
  // be the cause of the failure.
  bool is_rejected = false;
  std::chrono::seconds retry_after{0};
  // If this is not `ok`, another attempt cannot succeed, and the process ends with this code.
  cli::ExitCode exit_code = cli::ExitCode::ok;
};

class Receiver {
 public:
  // Checks the configured files and the program, and creates the receiver. Every error from this
  // function is a configuration error that a restart cannot fix.
  static std::expected<std::unique_ptr<Receiver>, cli::CommandError> open(
      const ReceiverOptions& options, const cli::Environment& environment);

  virtual ~Receiver() = default;
  // Returns the receiver's name for messages: a host, a program or "standard output".
  virtual std::string name() const = 0;
  // Returns the maximum number of events in one delivery. The limit does not apply to chat
  // messages.
  virtual std::size_t events_max() const { return 1; }
  virtual Attempt deliver(const Batch& batch, client::WaitLimits limits) = 0;
};

}  // namespace syncer::notify
