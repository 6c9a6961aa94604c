// Buffers validated import rows in dependency order until they are sent. Rows that do not fit in
// one request go to private temporary files, which disappear when the process exits. The memory
// use of the spool therefore does not depend on the size of the file, apart from an index of the
// rows from NetBox. Those are sorted by ID, because the server can keep only ascending IDs.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <cstdio>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "transfer/export/writer.hpp"
#include "transfer/rows/plan.hpp"

namespace cli {

class ImportSpool {
 public:
  struct Line {
    std::uint64_t position = 0;  // the position of the row in its file
    std::string json;            // The row as JSON, with a final line break.
    // The sheet or included file that contains the row. It is empty for the main file.
    std::string source = {};
  };
  ImportSpool(std::size_t rows_max, std::size_t bytes_max)
      : rows_max_(rows_max), bytes_max_(bytes_max) {}

  // Returns false if the disk has no room for the row.
  bool add(const transfer::Row& row);
  std::uint64_t count() const { return count_; }
  bool is_in_memory() const { return !spilled_; }

  // Reads the next line in order, after the last add(). Returns false at the end or if is_broken().
  bool next(Line& line);
  bool is_broken() const { return is_broken_; }

 private:
  struct Close {
    void operator()(std::FILE* file) const { std::fclose(file); }
  };
  struct Order {
    std::size_t rank = 0;
    // These two are 0 unless the row comes from NetBox.
    std::size_t kind = 0;
    std::uint64_t id = 0;

    friend auto operator<=>(const Order&, const Order&) = default;
  };
  struct Held {
    Order order;
    Line line;
  };

  bool spill();
  bool write(const Order& order, const Line& line);
  bool read(std::FILE* file, Line& line);

  const std::size_t rows_max_;
  const std::size_t bytes_max_;
  const transfer::Writer writer_{transfer::ExportFormat::json};
  std::vector<Held> held_;
  // The total size of the JSON in `held_`.
  std::size_t bytes_ = 0;
  // One temporary file for each rank. The rank is a row's position in the dependency order
  // (transfer::rank_of).
  std::array<std::unique_ptr<std::FILE, Close>, transfer::rank_max + 1> files_;
  // The rows from NetBox, and the offsets of those that have not been read yet.
  std::unique_ptr<std::FILE, Close> numbered_;
  std::multimap<Order, long> offsets_;
  std::uint64_t count_ = 0;
  bool spilled_ = false;
  bool is_broken_ = false;
  bool is_reading_ = false;
  // The next position to read. It is an index into `files_` if `spilled_` is true, and into `held_`
  // otherwise.
  std::size_t next_ = 0;
};

}  // namespace cli
