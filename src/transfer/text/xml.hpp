// Parses XML with Expat, piece by piece. A document with an entity declaration, or with elements
// nested deeper than xml_depth_max, is refused. This code does no I/O.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

struct XML_ParserStruct;

namespace transfer {

inline constexpr std::size_t xml_depth_max = 100;

// The attributes of an element. The parser removes namespace prefixes from names, so
// "table:table-row" becomes "table-row".
class XmlAttributes {
 public:
  explicit XmlAttributes(const char** pairs) : pairs_(pairs) {}
  // Returns the value of the attribute, or an empty string if it is absent. If `name` has a
  // namespace prefix, the prefix must match too.
  std::string_view operator[](std::string_view name) const;

 private:
  const char** pairs_;
};

class XmlHandler {
 public:
  virtual ~XmlHandler() = default;
  // Each callback can return false to stop the parser without an error.
  virtual bool start(std::string_view name, const XmlAttributes& attributes) = 0;
  virtual bool end(std::string_view name) = 0;
  virtual bool text(std::string_view piece) = 0;  // One text can come in several pieces.
};

class XmlParser {
 public:
  // The handler must outlive the parser. If `is_decoded` is true, the input is read as UTF-8, and
  // its declared encoding is ignored.
  XmlParser(XmlHandler& handler, bool is_decoded);

  // Returns false once the parser has stopped. error() is empty if the handler stopped it.
  bool feed(std::string_view bytes, bool is_last);
  // Returns the error message, which never quotes the document because it may contain secrets.
  const std::string& error() const { return error_; }
  std::uint64_t line() const;

 private:
  struct Free {
    void operator()(XML_ParserStruct* parser) const;
  };
  void stop(std::string error);

  XmlHandler& handler_;
  std::unique_ptr<XML_ParserStruct, Free> parser_;
  std::size_t depth_ = 0;
  bool is_stopped_ = false;
  std::string error_;
};

}  // namespace transfer
