// Reads the entries of an in-memory ZIP archive with minizip, and limits their unpacked size. Entry
// names are case-insensitive, like the part names in an Office document. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "transfer/text/xml.hpp"

namespace transfer::workbook {

// Returns the message for a workbook that is malformed in the given way.
std::string damaged(std::string_view cause);
// Returns the message for a workbook in which `what` is larger than `bytes_max`.
std::string too_large(std::string_view what, std::size_t bytes_max);
inline constexpr std::string_view password_protected =
    "the workbook is protected by a password: save a copy without the password";

// Reads one archive. If a member function returns false, either error() describes the failure or
// the XmlHandler has stopped the parser.
class ZipReader {
 public:
  // `bytes` must outlive the reader. All calls of parse() together unpack at most
  // `unpacked_bytes_max` bytes.
  ZipReader(std::string_view bytes, std::size_t unpacked_bytes_max);
  ~ZipReader();

  bool has(std::string_view name) const;
  bool parse(std::string_view name, XmlHandler& handler);
  // Parses only the first `element` in the entry `name`, if there is one. This is much faster than
  // parse(). The entry's size is checked but not counted toward the total limit, so the caller must
  // also call parse() for this entry.
  bool parse_element(std::string_view name, std::string_view element, XmlHandler& handler);

  const std::string& error() const { return error_; }

 private:
  struct Entry {
    std::uint64_t directory_offset = 0, index = 0, bytes = 0;
    bool is_encrypted = false;
  };
  struct File;

  void list_entries();
  bool scan(std::string_view name, const std::function<bool(std::string_view)>& take);
  bool fail(std::string error);

  std::unique_ptr<File> file_;
  std::map<std::string, Entry> entries_;
  const std::size_t unpacked_bytes_max_;
  std::size_t unpacked_bytes_ = 0;
  std::string error_;
};

}  // namespace transfer::workbook
