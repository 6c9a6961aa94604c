#include "cli/saved_login.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "base/ascii.hpp"
#include "base/file.hpp"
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
      .authorities = std::string(text.find("-----BEGIN") == std::string_view::npos ? "" : text),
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

std::optional<SavedLogin> read_login(const Environment& environment) {
  const auto file = login_file(environment);
  if (!file) return std::nullopt;
  const auto unusable = [&file](std::string problem) {
    return SavedLogin{.file = *file, .problem = std::move(problem)};
  };
  struct stat status {};
  // A process that has changed its user often inherits a HOME that it may not enter.
  if (::lstat(std::filesystem::path(*file).parent_path().c_str(), &status) != 0 && errno == EACCES)
    return std::nullopt;
  if (::lstat(file->c_str(), &status) != 0 && (errno == ENOENT || errno == ENOTDIR))
    return std::nullopt;
  if (::stat(file->c_str(), &status) != 0) return unusable(std::generic_category().message(errno));
  if (!S_ISREG(status.st_mode)) return unusable("it is not a regular file");
  if (status.st_uid != ::geteuid()) return unusable("it belongs to another user");
  if ((status.st_mode & (S_IRWXG | S_IRWXO)) != 0)
    return unusable("other users have access to it, but its mode must be 600");
  const auto text = net::read_pem_file(*file);
  if (!text) return unusable(text.error());
  return parse_login(*file, *text).value_or(unusable("it is damaged"));
}

base::Result<base::Ok, CommandError> write_login(const SavedLogin& login) {
  const boost::json::object settings{{"urls", login.url_list()},
                                     {"token", login.token},
                                     {"client_cert", login.client_certificate_file},
                                     {"client_key", login.client_key_file}};
  const std::filesystem::path file = login.file;
  std::error_code error = create_private_directories(file.parent_path());
  if (!error)
    error = base::replace_file(file, boost::json::serialize(settings) + '\n' + login.authorities,
                               base::Durability::synced, base::owner_only);
  if (!error) return base::Ok{};
  return base::fail(failed(fmt::format(
      "cannot save the login in {}: {}. Set XDG_CONFIG_HOME to a directory that you can write",
      login.file, error.message())));
}

bool has_only_token_characters(const std::string& token) {
  return std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; });
}

}  // namespace cli
