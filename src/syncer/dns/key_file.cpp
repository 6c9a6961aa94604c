#include "syncer/dns/key_file.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include "base/ascii.hpp"
#include "transfer/export/zone.hpp"

namespace syncer::dns {
namespace {

// Splits a key file into tokens by the rules of BIND. Comments are dropped, and quotes are removed
// from strings.
std::optional<std::vector<std::string_view>> key_tokens(std::string_view text) {
  std::vector<std::string_view> tokens;
  while (!text.empty()) {
    std::size_t size = 1;
    if (text.starts_with('#') || text.starts_with("//")) {
      size = std::min(text.find('\n'), text.size());
    } else if (text.starts_with("/*")) {
      const std::size_t end = text.find("*/", 2);
      if (end == std::string_view::npos) return std::nullopt;
      size = end + 2;
    } else if (text.starts_with('"')) {
      const std::size_t end = text.find('"', 1);
      if (end == std::string_view::npos) return std::nullopt;
      tokens.push_back(text.substr(1, end - 1));
      size = end + 1;
    } else if (text.find_first_not_of(" \t\r\n") == 0) {
      size = std::clamp<std::size_t>(text.find_first_of(" \t\r\n{};\""), 1, text.size());
      tokens.push_back(text.substr(0, size));
    }
    text.remove_prefix(size);
  }
  return tokens;
}

std::optional<Key> key_of_line(std::string_view line) {
  if (std::ranges::count(line, ':') != 2) return std::nullopt;
  const std::size_t first = line.find(':');
  const std::size_t last = line.rfind(':');
  return Key{std::string(line.substr(0, first)),
             std::string(line.substr(first + 1, last - first - 1)),
             std::string(line.substr(last + 1))};
}

// Parses this statement: key NAME { algorithm ALGORITHM ; secret SECRET ; } ;
std::optional<Key> key_of_statement(const std::vector<std::string_view>& tokens) {
  constexpr std::size_t statement_tokens = 11;
  if (tokens.size() != statement_tokens || tokens[0] != "key" || tokens[2] != "{" ||
      tokens[9] != "}" || tokens[10] != ";")
    return std::nullopt;
  Key key;
  key.name = tokens[1];
  for (std::size_t at = 3; tokens[at] != "}"; at += 3) {
    if (tokens[at + 2] != ";") return std::nullopt;
    if (tokens[at] == "algorithm") key.algorithm = tokens[at + 1];
    if (tokens[at] == "secret") key.secret = tokens[at + 1];
  }
  return key;
}

bool is_base64(std::string_view text) {
  if (text.empty() || text.size() % 4 != 0) return false;
  constexpr std::string_view digits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  // The last Base64 digit must be a multiple of this value, because each padding character requires
  // two more of its low bits to be zero.
  std::size_t unused_values = 1;
  for (int padding = 0; padding < 2 && text.ends_with('='); ++padding) {
    text.remove_suffix(1);
    unused_values *= 4;
  }
  return text.find_first_not_of(digits) == std::string_view::npos &&
         digits.find(text.back()) % unused_values == 0;
}

}  // namespace

std::expected<Key, std::string> parse_key_file(std::string_view text) {
  const auto tokens = key_tokens(text);
  std::optional<Key> key;
  if (tokens) key = tokens->size() == 1 ? key_of_line(tokens->front()) : key_of_statement(*tokens);
  if (!key)
    return std::unexpected(
        std::string("it must contain exactly one key, either as `tsig-keygen NAME` "
                    "prints it or as one line hmac-sha256:NAME:SECRET, or it must be "
                    "a Kerberos keytab"));
  key->algorithm = base::lower_case(key->algorithm);
  if (key->algorithm != "hmac-sha256" && key->algorithm != "hmac-sha512")
    return std::unexpected(
        std::string("the algorithm must be hmac-sha256 or hmac-sha512; create a key "
                    "with `tsig-keygen NAME`"));
  if (!transfer::is_domain_name(key->name))
    return std::unexpected(std::string("the name of the key must be a domain name, such as ipam"));
  if (!is_base64(key->secret))
    return std::unexpected(std::string("the secret is missing or is not valid Base64"));
  return *std::move(key);
}

}  // namespace syncer::dns
