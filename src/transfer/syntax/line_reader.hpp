// Reads formats with one item per line, such as network lists. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "ipam/model/address.hpp"
#include "transfer/rows/format_reader.hpp"

namespace transfer {

class LineReader : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) final;
  void finish(Findings& findings) final;

 protected:
  virtual void end(Findings&) {}
  // Processes one line. `text` is the part before any "#", and is never empty. `comment` is the
  // part after the "#". This function is not called for lines that begin with ";" or "//".
  virtual void line(std::string_view text, std::string_view comment, std::uint64_t number,
                    Findings& findings) = 0;

 private:
  void take(std::string_view line, Findings& findings);

  std::string unfinished_;
  std::uint64_t number_ = 0;
};

// Reads one network from each line. The rest of the line is its description.
class PrefixReader final : public LineReader {
 protected:
  void line(std::string_view text, std::string_view comment, std::uint64_t number,
            Findings& findings) override;
};

}  // namespace transfer
