// Tests the parser and the TSIG verification with messages that are built here, byte by byte.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "base/sha256.hpp"
#include "syncer/dns/signed_message.hpp"

using namespace syncer::dns;
using namespace std::string_literals;

namespace {

std::string two_bytes(std::size_t value) {
  return {static_cast<char>(value >> 8), static_cast<char>(value)};
}

std::string wire_record(const std::string& name, std::size_t type, const std::string& data) {
  return name + two_bytes(type) + "\0\1\0\0\0\5"s + two_bytes(data.size()) + data;
}

std::string wire_response(const std::vector<std::string>& answers) {
  std::string wire = "\0\7\x84\0\0\0"s + two_bytes(answers.size()) + "\0\0\0\0"s;
  for (const std::string& answer : answers) wire += answer;
  return wire;
}

// Signs the messages of a transfer as RFC 8945 §4.3 and §5.3.1 describe, with the secret "secret".
class TransferSigner {
 public:
  std::string leave_unsigned(const std::string& wire) {
    covered_ += wire;
    return wire;
  }
  std::string sign(std::string wire) {
    const std::string name = "\4ipam\0"s;
    const std::string algorithm = "\13hmac-sha256\0"s;
    const std::string timers = "\0\0\1\2\3\4\1\54"s;
    const std::string no_error(4, '\0');
    covered_ += wire;
    covered_ += is_first_ ? name + "\0\377\0\0\0\0"s + algorithm + timers + no_error : timers;
    const base::Sha256 mac = base::hmac_sha256("secret", covered_);
    covered_ = two_bytes(mac.size()) + std::string(mac.begin(), mac.end());
    is_first_ = false;
    wire[11] = 1;
    return wire + wire_record(name, 250, algorithm + timers + covered_ + "\0\7"s + no_error);
  }

 private:
  std::string covered_ = "request";
  bool is_first_ = true;
};

bool is_verified_transfer(const std::vector<std::string>& messages) {
  HmacSigner key(*parse_key_file("hmac-sha256:ipam:c2VjcmV0"));
  SignatureChain chain("request");
  for (const std::string& wire : messages)
    if (!chain.take(wire, parse_response(wire).value().signature, key)) return false;
  return chain.is_verified();
}

}  // namespace

TEST_CASE("a transfer may have 99 unsigned messages in a row, which a later signature covers") {
  const std::string plain = wire_response({wire_record("\1a\0"s, 1, "\12\0\0\1"s)});
  const auto transfer = [&plain](std::size_t unsigned_count) {
    TransferSigner signer;
    std::vector<std::string> messages = {signer.sign(plain)};
    while (messages.size() <= unsigned_count) messages.push_back(signer.leave_unsigned(plain));
    messages.push_back(signer.sign(plain));
    return messages;
  };
  CHECK(is_verified_transfer(transfer(0)));
  CHECK(is_verified_transfer(transfer(99)));
  CHECK_FALSE(is_verified_transfer(transfer(100)));
  std::vector<std::string> messages = transfer(1);
  SUBCASE("an unsigned message is altered") { messages[1].back() = 2; }
  SUBCASE("an unsigned message is missing") { messages.erase(messages.begin() + 1); }
  SUBCASE("the first message is unsigned") { messages.front() = plain; }
  SUBCASE("the last message is unsigned") { messages.pop_back(); }
  CHECK_FALSE(is_verified_transfer(messages));
}

TEST_CASE("the data of an unknown or malformed record is passed over") {
  const std::string name = "\3Old\0"s;
  const std::string wire = wire_response(
      {wire_record(name, 23, "\4host\0"s), wire_record(name, 40, ""), wire_record(name, 1, "\1"),
       wire_record(name, 46, "signature"), wire_record(name, 5, "\3WWW\300\14"s)});
  const std::vector<Record> answers = parse_response(wire).value().answers;
  REQUIRE(answers.size() == 4);
  for (std::size_t i = 0; i < 3; ++i) CHECK(answers[i].type == Type::other);
  CHECK(answers[0].name == "old");
  CHECK(answers[3].value == "www.old");
  for (std::size_t size = 0; size < wire.size(); ++size)
    CHECK_FALSE(parse_response(wire.substr(0, size)));
}
