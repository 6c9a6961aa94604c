// JSON: our own objects, one after another or in an array, and documents that are read whole. Pure.
#pragma once

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/fields.hpp"
#include "transfer/rows/format_reader.hpp"
#include "transfer/text/json_text.hpp"
#include "transfer/text/limits.hpp"

namespace transfer {

// A document whose records refer to one another, later ones too.
class DocumentReader : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) final;
  void finish(Findings& findings) final;

 protected:
  virtual void document(const boost::json::value& document, Findings& findings) = 0;

 private:
  void parse(Findings& findings);

  std::string text_;
};

// Objects with the fields of a table's columns, each taken as soon as it is complete: what `export`
// writes, one a line, or what `--output json` prints, an array.
class JsonReader final : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) override;
  void finish(Findings& findings) override;

 private:
  // What stands between two objects: blanks, commas, comments, the brackets of the array.
  void skip_between(Findings& findings);
  // Where the object that begins at begin_ ends; nullopt: further on.
  std::optional<std::size_t> end_of_object();
  // Stops reading if a row or a comment of this size is too long.
  bool has_room_for(std::size_t bytes, Findings& findings) const;
  void read_object(std::string_view text, Findings& findings);

  std::string text_;         // from a little before the object that is not complete yet
  std::size_t begin_ = 0;    // of that object
  std::size_t scanned_ = 0;  // up to here its end is not; begin_: no object has begun
  std::size_t escapes_ = 0;  // in the object; the limit on its size does not count them
  int depth_ = 0;            // of brackets in the object
  bool in_string_ = false;
  bool is_escaped_ = false;
  bool is_array_ = false;
  bool is_closed_ = false;    // the array is
  std::uint64_t line_ = 1;    // where the object begins
  std::uint64_t object_ = 0;  // the last one in the array, from 1
  // The keys of the previous row, which most rows repeat, and their fields_of().
  std::vector<std::string> keys_, fields_of_keys_;
};

// Appends a list as one text (join_tags), an object (metadata) as one field a member.
void add_field(std::vector<Field>& fields, std::string name, const boost::json::value& value);

}  // namespace transfer
