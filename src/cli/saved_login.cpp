#include "cli/saved_login.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>

#include "base/ascii.hpp"
#include "base/file.hpp"
#include "base/file_descriptor.hpp"
#include "base/text.hpp"
#include "client/json.hpp"
#include "net/certificate.hpp"

namespace cli {
namespace {

std::optional<SavedLogin> parse_login(const std::string& file, std::string_view text) {
  const boost::json::value settings = client::parse_or_null(base::take_until(text, '\n'));
  SavedLogin login{
      .file = file,
      .token = client::string_of(client::member(settings, "token")),
      .authorities = std::string(!text.contains("-----BEGIN") ? "" : text),
      .client_certificate_file = client::string_of(client::member(settings, "client_cert")),
      .client_key_file = client::string_of(client::member(settings, "client_key"))};
  for (const std::string& item : split_list(client::view_of(client::member(settings, "urls")))) {
    auto url = client::parse_server_url(item);
    if (!url) return std::nullopt;
    login.urls.push_back(std::move(*url));
  }
  if (login.urls.empty() || !has_only_token_characters(login.token)) return std::nullopt;
  return login;
}

std::error_code create_private_directories(const std::filesystem::path& directory) {
  std::filesystem::path current;
  for (const std::filesystem::path& part : directory) {
    current /= part;
    if (::mkdir(current.c_str(), S_IRWXU) != 0 && errno != EEXIST)
      return {errno, std::generic_category()};
  }
  return {};
}

bool is_caller_of_sudo(uid_t user, const Environment& environment) {
  return ::geteuid() == 0 && environment.get("SUDO_UID") == std::to_string(user);
}

// While this object exists, root accesses files as the caller of sudo, provided that the caller
// owns `path` or its nearest existing parent. Unlike a later chown(), this cannot be redirected by
// a link.
class AsLoginOwner {
 public:
  AsLoginOwner(std::filesystem::path path, const Environment& environment) {
    struct stat status {};
    while (::stat(path.c_str(), &status) != 0 && path.has_relative_path())
      path = path.parent_path();
    if (!is_caller_of_sudo(status.st_uid, environment)) return;
    ::setfsgid(status.st_gid);
    ::setfsuid(status.st_uid);
  }
  AsLoginOwner(const AsLoginOwner&) = delete;
  AsLoginOwner& operator=(const AsLoginOwner&) = delete;
  ~AsLoginOwner() {
    ::setfsuid(::geteuid());
    ::setfsgid(::getegid());
  }
};

// Keeps concurrent logins from overwriting each other, if the file system can lock a directory.
base::FileDescriptor lock_logins(const std::filesystem::path& directory) {
  base::FileDescriptor lock(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (lock.is_open()) ::flock(lock.get(), LOCK_EX);
  return lock;
}

std::optional<SavedLogin> read_login_file(const std::string& file, const Environment& environment) {
  const auto unusable = [&file](std::string problem) {
    return SavedLogin{.file = file, .problem = std::move(problem)};
  };
  struct stat status {};
  // A process that has changed its user often inherits a HOME that it may not enter.
  if (::lstat(std::filesystem::path(file).parent_path().c_str(), &status) != 0 && errno == EACCES)
    return std::nullopt;
  if (::lstat(file.c_str(), &status) != 0 && (errno == ENOENT || errno == ENOTDIR))
    return std::nullopt;
  if (::stat(file.c_str(), &status) != 0) return unusable(std::generic_category().message(errno));
  if (!S_ISREG(status.st_mode)) return unusable("it is not a regular file");
  if (status.st_uid != ::geteuid() && !is_caller_of_sudo(status.st_uid, environment))
    return unusable("it belongs to another user");
  if ((status.st_mode & (S_IRWXG | S_IRWXO)) != 0)
    return unusable("other users have access to it, but its mode must be 600");
  const auto text = net::read_pem_file(file);
  if (!text) return unusable(text.error());
  return parse_login(file, *text).value_or(unusable("it is damaged"));
}

std::error_code write_login_file(const std::string& file, const SavedLogin& login) {
  const boost::json::object settings{{"urls", login.url_list()},
                                     {"token", login.token},
                                     {"client_cert", login.client_certificate_file},
                                     {"client_key", login.client_key_file}};
  return base::replace_file(file, boost::json::serialize(settings) + '\n' + login.authorities,
                            base::Durability::synced, base::owner_only);
}

// Returns each N for which `file`.N exists, with the highest first.
std::set<std::uint64_t, std::greater<>> earlier_login_numbers(const std::filesystem::path& file) {
  std::set<std::uint64_t, std::greater<>> numbers;
  std::error_code ec;
  for (std::filesystem::directory_iterator next(file.parent_path(), ec), end; !ec && next != end;
       next.increment(ec)) {
    const std::string name = next->path().filename().string();
    std::string_view rest = name;
    if (base::take_until(rest, '.') != file.filename().string()) continue;
    if (const auto number = base::parse_integer<std::uint64_t>(rest)) numbers.insert(*number);
  }
  return numbers;
}

// The order of the steps ensures that an interruption loses no token.
std::error_code replace_default_login(const SavedLogin& login, const Environment& environment) {
  const std::filesystem::path directory = std::filesystem::path(login.file).parent_path();
  if (const auto error = create_private_directories(directory)) return error;
  const base::FileDescriptor lock = lock_logins(directory);
  const auto former = read_login_file(login.file, environment);
  if (former && former->problem.empty() && !former->shares_url(login.urls)) {
    const auto numbers = earlier_login_numbers(login.file);
    const auto copy = fmt::format("{}.{}", login.file, numbers.empty() ? 1 : *numbers.begin() + 1);
    if (const auto error = write_login_file(copy, *former)) return error;
  }
  std::error_code error = write_login_file(login.file, login);
  for (const SavedLogin& saved : read_logins(environment))
    if (!error && saved.file != login.file && saved.shares_url(login.urls))
      std::filesystem::remove(saved.file, error);
  return error;
}

}  // namespace

bool SavedLogin::has_url(const client::ServerUrl& url) const {
  return std::ranges::any_of(urls, [&url](const client::ServerUrl& saved) {
    return saved.tls == url.tls && saved.endpoint.port == url.endpoint.port &&
           saved.prefix == url.prefix &&
           base::equal_ignoring_case(saved.endpoint.host, url.endpoint.host);
  });
}

bool SavedLogin::has_urls(const std::vector<client::ServerUrl>& others) const {
  return std::ranges::all_of(others, [this](const client::ServerUrl& url) { return has_url(url); });
}

bool SavedLogin::shares_url(const std::vector<client::ServerUrl>& others) const {
  return std::ranges::any_of(others, [this](const client::ServerUrl& url) { return has_url(url); });
}

net::ClientTls SavedLogin::completed(net::ClientTls tls) const {
  if (tls.ca_file.empty() && !authorities.empty()) tls.ca_file = file;
  if (tls.certificate_file.empty()) {
    tls.certificate_file = client_certificate_file;
    tls.key_file = client_key_file;
  }
  return tls;
}

const SavedLogin* SavedLogin::saved_for(const std::vector<client::ServerUrl>& others) const {
  if (has_urls(others)) return this;
  for (const SavedLogin& login : earlier)
    if (login.has_urls(others)) return &login;
  return nullptr;
}

std::string SavedLogin::url_list() const {
  std::string list;
  for (const client::ServerUrl& url : urls) list += (list.empty() ? "" : ",") + to_string(url);
  return list;
}

// The XDG Base Directory Specification requires that a relative path is ignored.
std::optional<std::string> login_file(const Environment& environment) {
  if (const auto config = environment.get("XDG_CONFIG_HOME"); config && config->starts_with('/'))
    return *config + "/ipam/login";
  if (const auto home = environment.get("HOME"); home && home->starts_with('/'))
    return *home + "/.config/ipam/login";
  return std::nullopt;
}

std::vector<SavedLogin> read_logins(const Environment& environment) {
  std::vector<SavedLogin> logins;
  const auto file = login_file(environment);
  if (!file) return logins;
  const auto add = [&](const std::string& path) {
    if (auto login = read_login_file(path, environment)) logins.push_back(*std::move(login));
  };
  add(*file);
  for (const std::uint64_t number : earlier_login_numbers(*file))
    add(fmt::format("{}.{}", *file, number));
  return logins;
}

std::optional<SavedLogin> read_login(const Environment& environment) {
  const std::vector<SavedLogin> logins = read_logins(environment);
  // Deleting the default file by hand must not send commands to another cluster.
  if (logins.empty() || logins.front().file != login_file(environment)) return std::nullopt;
  SavedLogin login = logins.front();
  login.earlier.assign(logins.begin() + 1, logins.end());
  return login;
}

std::expected<void, CommandError> write_login(const SavedLogin& login,
                                              const Environment& environment) {
  const AsLoginOwner owner(login.file, environment);
  const std::error_code error = replace_default_login(login, environment);
  if (!error) return {};
  return std::unexpected(failed(fmt::format(
      "cannot save the login in {}: {}. Set XDG_CONFIG_HOME to a directory that you can write",
      login.file, error.message())));
}

std::expected<void, CommandError> renew_login(const SavedLogin& login,
                                              const Environment& environment) {
  const AsLoginOwner owner(login.file, environment);
  const base::FileDescriptor lock = lock_logins(std::filesystem::path(login.file).parent_path());
  const auto saved = read_login_file(login.file, environment);
  if (!saved || !saved->shares_url(login.urls))
    return std::unexpected(
        failed("the token was not saved, because another command has changed your "
               "logins. Try again"));
  const std::error_code error = write_login_file(login.file, login);
  if (!error) return {};
  return std::unexpected(
      failed(fmt::format("cannot save the login in {}: {}", login.file, error.message())));
}

std::expected<std::vector<SavedLogin>, CommandError> remove_logins(
    const std::vector<client::ServerUrl>& urls, const Environment& environment) {
  std::vector<SavedLogin> removed;
  const auto file = login_file(environment);
  if (!file) return removed;
  const std::filesystem::path directory = std::filesystem::path(*file).parent_path();
  const AsLoginOwner owner(*file, environment);
  const base::FileDescriptor lock = lock_logins(directory);
  bool needs_default = false;
  for (const SavedLogin& login : read_logins(environment)) {
    std::error_code ec;
    if (urls.empty() || login.shares_url(urls)) {
      std::filesystem::remove(login.file, ec);
      removed.push_back(login);
      if (login.file == *file) needs_default = true;
    } else if (std::exchange(needs_default, false)) {
      std::filesystem::rename(login.file, *file, ec);
    }
    if (ec)
      return std::unexpected(failed(fmt::format("cannot remove {}: {}", login.file, ec.message())));
  }
  if (!removed.empty()) ::rmdir(directory.c_str());  // It may hold other files.
  return removed;
}

bool has_only_token_characters(const std::string& token) {
  return std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
}

}  // namespace cli
