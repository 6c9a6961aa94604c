// Logs the causes of failed and surprising sign-ins. Anybody can cause such lines, so each kind of
// cause has a rate limit of its own, and a flood of one kind hides no other. Runs on the io thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "api/auth/request_rate.hpp"
#include "base/log.hpp"
#include "http/message.hpp"

namespace server {

// After this many lines of one kind, one more line is logged per second.
inline constexpr std::uint32_t sign_in_log_burst_max = 10;

// What an operator learns about a failed sign-in besides its response.
struct SignInCause {
  bool is_about_client_secret = false;  // The directory's service password also counts.
  std::string hidden_detail = {};       // If this is set, it is logged instead of the response.
};

// In all methods, `source` is the client's IP address, and `now_ms` comes from a monotonic clock.
class SignInLog {
 public:
  SignInLog(base::Logger& logger, const char* component) : logger_(logger), component_(component) {}

  // Logs the error or the warning in the response to a step of a sign-in, if it has one.
  void note_response(const http::Response& response, std::string_view source, std::int64_t now_ms,
                     const SignInCause& cause = {});
  // Logs the error in the query of a request for the web UI, if it has one. A provider that issues
  // no code names its cause only there (RFC 6749 §4.1.2.1).
  void note_redirect(std::string_view query, std::string_view source, std::int64_t now_ms);

 private:
  void write(const std::string& kind, std::string line, std::int64_t now_ms);

  base::Logger& logger_;
  const char* component_;
  api::RequestRate rate_{1, api::rate_clients_max, sign_in_log_burst_max};
  std::map<std::string, std::uint64_t> omitted_;  // These lines were dropped, by kind.
};

}  // namespace server
