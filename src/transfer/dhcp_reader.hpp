// Reads ISC dhcpd and Kea configurations. Subnets become networks, ranges become reservations, and
// hosts with a fixed address become allocations. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/document_reader.hpp"
#include "transfer/fields.hpp"
#include "transfer/format_reader.hpp"

namespace transfer {

// dhcpd.conf: statements that end with ";", or have further ones within { }.
class DhcpdReader final : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) override;
  void finish(Findings& findings) override;

 private:
  struct Block {
    std::string kind;  // "subnet", "host", …
    std::uint64_t line = 0;
    std::vector<Field> fields;
    std::string name = {};  // of a shared network
  };

  void end_word();
  void statement(Findings& findings);
  bool in_subnet() const;
  void begin_block();
  void end_block(Findings& findings);

  std::vector<Block> blocks_;
  std::vector<std::string> words_;  // of the statement so far
  std::string word_;
  bool in_string_ = false;
  bool is_escaped_ = false;  // the next character of the string
  bool in_comment_ = false;
  std::uint64_t line_ = 1;
  std::uint64_t statement_line_ = 1;
};

class KeaReader final : public DocumentReader {
 protected:
  void document(const boost::json::value& document, Findings& findings) override;
};

}  // namespace transfer
