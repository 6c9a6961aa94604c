#include "syncer/dhcp/processes.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <boost/json/parse.hpp>
#include <cerrno>
#include <system_error>

#include "base/file_descriptor.hpp"
#include "cli/common/output.hpp"
#include "client/channel.hpp"
#include "client/json.hpp"
#include "transfer/dhcp/kea_parser.hpp"

namespace syncer::dhcp {
namespace {

// The size limit for Kea's responses. It is large because the response to config-get has about 250
// bytes for each host.
constexpr std::size_t kea_response_bytes_max = std::size_t{512} << 20;
constexpr std::uint64_t kea_result_unsupported = 2;
// A shell command that runs its arguments with the sbin directories added to PATH. The
// configuration checkers are installed there, but the PATH of cron and of ordinary users lacks
// them.
constexpr const char* with_sbin = R"(PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"; exec "$@")";

std::string error_text(int error) { return std::generic_category().message(error); }

// Writes the complete request to the socket. Returns 0 or an errno value.
int send_request(int socket, std::string_view request) {
  while (!request.empty()) {
    const ssize_t count = ::send(socket, request.data(), request.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return errno;
    if (count > 0) request.remove_prefix(static_cast<std::size_t>(count));
  }
  return 0;
}

// Reads until the end of the stream, because Kea closes the connection after its response.
std::expected<std::string, std::string> receive_response(int socket) {
  std::string response;
  std::array<char, 4096> buffer{};
  while (response.size() < kea_response_bytes_max) {
    const ssize_t count = ::recv(socket, buffer.data(), buffer.size(), 0);
    if (count == 0) break;
    if (count > 0)
      response.append(buffer.data(), static_cast<std::size_t>(count));
    else if (errno == EAGAIN)
      return std::unexpected(
          fmt::format("no response within {} seconds", command_time_max.count()));
    else if (errno != EINTR)
      return std::unexpected(error_text(errno));
  }
  return response;
}

// The strings get the bytes that Kea read from its files, in whichever encoding those have.
boost::json::value parse_kea_response(std::string_view text) {
  boost::json::parse_options options;
  options.allow_invalid_utf8 = true;
  boost::system::error_code ignored;
  return boost::json::parse(transfer::dhcp::with_kea_bytes(text), ignored, {}, options);
}

}  // namespace

std::optional<Account> unprivileged_owner_of(const std::string& path) {
  struct stat file {};
  if (::geteuid() != 0 || ::stat(path.c_str(), &file) != 0 || file.st_uid == 0) return std::nullopt;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(file.st_uid, &entry, strings.data(), strings.size(), &found);
  if (found == nullptr) return Account{file.st_uid, file.st_gid};
  return Account{entry.pw_uid, entry.pw_gid, entry.pw_name};
}

std::expected<std::string, std::string> run_program(std::vector<std::string> words,
                                                    const std::optional<Account>& account) {
  // posix_spawn cannot change the user, so setpriv from util-linux does it.
  if (account)
    words.insert(words.begin(), {"setpriv", fmt::format("--reuid={}", account->user),
                                 fmt::format("--regid={}", account->group),
                                 account->name.empty() ? "--clear-groups" : "--init-groups"});
  words.insert(words.begin(), {"/bin/sh", "-c", with_sbin, "sh"});
  return run_to_end({.words = std::move(words)});
}

std::expected<boost::json::value, KeaError> send_to_kea(const std::string& socket_path,
                                                        std::string_view command,
                                                        const boost::json::object& arguments) {
  using Kind = KeaError::Kind;
  const auto fail = [&](std::string_view reason, Kind kind = Kind::failed) {
    return std::unexpected(
        KeaError{kind, fmt::format("{} on {} failed: {}", command, socket_path, reason)});
  };
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof(address.sun_path)) return fail(error_text(ENAMETOOLONG));
  socket_path.copy(address.sun_path, socket_path.size());
  const base::FileDescriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket.get() < 0) return fail(error_text(errno));
  const timeval limit{command_time_max.count(), 0};
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(socket.get(), SOL_SOCKET, option, &limit, sizeof(limit));
  if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) {
    const int error = errno;
    return fail(error_text(error),
                error == ENOENT || error == ECONNREFUSED ? Kind::not_running : Kind::failed);
  }
  boost::json::object request;
  request["command"] = command;
  if (!arguments.empty()) request["arguments"] = arguments;
  if (const int error = send_request(socket.get(), boost::json::serialize(request)); error != 0)
    return fail(error_text(error));
  const auto text = receive_response(socket.get());
  if (!text) return fail(text.error());
  boost::json::value response = parse_kea_response(*text);
  if (!response.is_object()) return fail("the response is not a JSON object");
  const auto result = client::whole_number_of(client::member(response, "result"));
  if (result == 0U) return std::move(response.get_object()["arguments"]);
  const std::string reason = cli::printable(client::view_of(client::member(response, "text")));
  if (result == kea_result_unsupported) return fail(reason, Kind::unsupported);
  // Kea 3.2 gives this refusal the result code of a broken configuration, so only its text differs.
  return fail(reason,
              reason.contains("lease file cleanup process is running") ? Kind::busy : Kind::failed);
}

}  // namespace syncer::dhcp
