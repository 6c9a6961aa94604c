// A running NetBox or phpIPAM, which `ipam import` reads through its API. The download function of
// each program sends its requests through an ImportSource, and adds rows to the same Findings as a
// file's reader does. Nothing is imported before that function has succeeded.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/common/arguments.hpp"
#include "client/connection.hpp"
#include "client/endpoint.hpp"
#include "transfer/documents/source_fields.hpp"
#include "transfer/rows/findings.hpp"

namespace cli {

// Neither member contains a control character.
struct SourceCredentials {
  std::string user = {};    // from --source-user
  std::string secret = {};  // a token, or the user's password; empty if none was given
};

// The error is a predicate. It does not quote the text, which may contain a password.
std::expected<client::ServerUrl, std::string> parse_source_url(std::string_view text);

class ImportSource {
 public:
  // Reads the credentials and the CA certificate that the --source options name.
  static std::expected<std::unique_ptr<ImportSource>, std::string> open(
      const client::ServerUrl& url, const Arguments& arguments, const Environment& environment,
      std::ostream& progress);

  // `connection` leads to `url`, and `progress` must outlive this object.
  ImportSource(client::ServerUrl url, std::unique_ptr<client::Connection> connection,
               SourceCredentials credentials, std::ostream& progress)
      : url_(std::move(url)),
        connection_(std::move(connection)),
        credentials_(std::move(credentials)),
        secrets_{credentials_.secret},
        progress_(progress) {}

  const client::ServerUrl& url() const { return url_; }
  const SourceCredentials& credentials() const { return credentials_; }

  // Sends a request that accepts JSON. Its path is appended to the URL's path. A broken connection
  // and a redirect are errors, and the caller judges every other status.
  std::expected<http::Response, std::string> perform(http::Request request);
  // Returns an error such as `GET /api/vrf/ returned status 403: "Invalid token"`. `detail` is the
  // source's own explanation, which may be empty. It is shortened, and secrets are removed from it.
  std::string failure(const http::Request& request, const http::Response& response,
                      std::string_view detail) const;
  // Names another string that failure() must not show, such as a session token.
  void add_secret(std::string secret) { secrets_.push_back(std::move(secret)); }
  // Counts `count` more downloaded objects, and occasionally prints the total.
  void note_progress(std::uint64_t count);

 private:
  const client::ServerUrl url_;
  const std::unique_ptr<client::Connection> connection_;
  const SourceCredentials credentials_;
  std::vector<std::string> secrets_;
  std::ostream& progress_;
  std::uint64_t object_count_ = 0;
};

// One kind of object in the source. Its rows, warnings and errors have `kind` as their source
// (Findings::set_source) and the object's ID as their position.
struct SourceList {
  std::string kind = {};  // in the source's own terms, such as "subnets"
  std::uint64_t count = 0;
  std::uint64_t left_out = 0;  // how many of them became neither a row nor a part of one
};

struct Download {
  std::vector<SourceList> lists;
  std::vector<transfer::SourceField> fields = {};
};

// The error gives the cause and the remedy. The caller adds that nothing was imported.
using Downloaded = std::expected<Download, std::string>;

// These functions report each field that is not kept with Findings::ignore().
Downloaded download_netbox(ImportSource& source, transfer::Findings& findings);
Downloaded download_phpipam(ImportSource& source, transfer::Findings& findings);

}  // namespace cli
