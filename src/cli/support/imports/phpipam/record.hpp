// Reads the fields of one object from phpIPAM's API. It tracks which fields were taken, so that all
// others become metadata or are reported as not kept. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>

#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

#include "transfer/rows/findings.hpp"
#include "transfer/rows/source_texts.hpp"

namespace cli::phpipam {

// A custom field keeps its prefix if its name has another meaning in the metadata.
std::string key_of_field(std::string_view field);

// Returns an ID, a reference or a flag, or 0 if there is none. phpIPAM writes such a value as a
// number, as a string, or as the object that it refers to.
std::uint64_t number_in(const boost::json::value& object, std::string_view field);

class Record {
 public:
  using Names = std::initializer_list<std::string_view>;

  // `kind` is the name of the object's list. The arguments must outlive the record.
  Record(std::string_view kind, const boost::json::value& object, transfer::Findings& findings,
         std::string_view id_field = "id");

  std::uint64_t id() const { return id_; }
  std::string take(std::string_view field);
  std::uint64_t take_number(std::string_view field);
  // Shortens the description to its limit. The complete text then goes into the comments.
  std::string take_description();
  // Takes settings that ipam has no place for, and reports those that are in use.
  void drop(Names fields);
  void drop_rest();

  // Adds a metadata entry. A value that does not fit also goes into the comments.
  void keep(std::string_view key, const std::string& value);
  // Adds a metadata entry even if its value is empty.
  void set(std::string_view key, const std::string& value) { metadata_.emplace(key, value); }
  // Returns the entries from keep(), together with all fields that were not taken. If `comments` is
  // null, the values that do not fit are reported instead.
  ipam::Metadata take_metadata(std::string* comments = nullptr);
  transfer::Row row_of(transfer::Object object) const;

  void ignore(std::string_view what);
  void warn(std::string text);
  void refuse(std::string text);

 private:
  const std::string_view kind_;
  const boost::json::value& object_;
  transfer::Findings& findings_;
  std::uint64_t id_ = 0;
  std::map<std::string_view, std::string> fields_;  // those that have not been taken
  ipam::Metadata metadata_;
  transfer::Overflow overflow_;
};

}  // namespace cli::phpipam
