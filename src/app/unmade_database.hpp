// Handles a data directory that has no database yet. The first write creates the database. Until
// then, reads use a temporary empty database and leave no files behind. Backups, exports and
// verifications fail instead, because an empty result could be mistaken for real data.
#pragma once

#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "client/connection.hpp"

namespace server {

// Returns false only if there is certainly no database. A directory that cannot be read is assumed
// to contain a database.
bool has_database(const std::filesystem::path& directory);
// Returns true if this user cannot even check whether the directory exists, for example because it
// is inside another user's directory.
bool is_hidden(const std::filesystem::path& directory);

class UnmadeDatabase : public client::Connection {
 public:
  using Open = std::function<std::expected<std::unique_ptr<client::Connection>, std::string>(
      const std::string& data_dir)>;
  // `open` creates the database if it is missing. `note` receives a message for the user.
  UnmadeDatabase(std::string data_dir, Open open, std::function<void(const std::string&)> note)
      : data_dir_(std::move(data_dir)), open_(std::move(open)), note_(std::move(note)) {}
  ~UnmadeDatabase() override;

  std::expected<http::Response, client::ConnectionError> perform(
      const http::Request& request) override;
  std::expected<http::Response, client::ConnectionError> stream(const http::Request& request,
                                                                Wait wait,
                                                                const TakeBytes& take) override;

 private:
  std::expected<client::Connection*, std::string> connection_for(const http::Request& request);
  std::expected<std::unique_ptr<client::Connection>, std::string> open_empty();

  const std::string data_dir_;
  const Open open_;
  const std::function<void(const std::string&)> note_;
  std::filesystem::path empty_directory_;
  // This connection uses a temporary empty database until the real database exists.
  std::unique_ptr<client::Connection> connection_;
  bool is_made_ = false;
};

}  // namespace server
