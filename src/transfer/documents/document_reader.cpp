#include "transfer/documents/document_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <new>
#include <utility>

#include "base/unicode.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/field_rows.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/tag_lists.hpp"
#include "transfer/text/invisible.hpp"

namespace transfer {

namespace json = boost::json;

namespace {

constexpr std::size_t shown_bytes = 20;  // of what is no JSON

// False: the text may not grow by so many bytes.
bool has_room(const std::string& text, std::string_view more, Findings& findings) {
  if (text.size() + more.size() <= document_bytes_max) return true;
  findings.stop(0, fmt::format("the document is larger than {} MiB", document_bytes_max >> 20));
  return false;
}

// An export begins each row with its type, and it names the network of each allocation.
bool is_exported_row(const std::vector<Field>& fields) {
  if (fields.empty() || fields.front().label != "type") return false;
  const std::string& type = fields.front().value;
  if (type == "allocation") return std::ranges::count(fields, "cidr", &Field::label) > 0;
  return type == "vrf" || type == "network" || type == "reservation" || type == "vlan" ||
         type == "label";
}

// A member that is no field becomes metadata, like a column of a table.
void settle_unknown_member(Field& field, Findings& findings) {
  if (!is_secret_heading(field.label)) return;
  const auto key = key_unless_secret(field.label, metadata_key(field.label), findings,
                                     kind_of_value(field.value));
  field.name = key ? "" : shown_field;
  if (key) field.label = "metadata." + *key;
}

// Returns Row::column_values. A null is no value, and must not clear its field.
std::vector<Field> read_column_values(const json::value& row) {
  std::vector<Field> values;
  if (!row.get_object().contains("display")) return values;
  boost::system::error_code ec;
  const json::value* const listed = row.find_pointer("/display/0/columns", ec);
  const json::value* const metadata = row.get_object().if_contains("metadata");
  if (!listed || !listed->is_object() || !metadata || !metadata->is_object()) return values;
  for (const auto& entry : listed->get_object())
    if (!entry.value().is_null())
      values.push_back(column_value_field(entry.key(), text_of(entry.value())));
  return values;
}

}  // namespace

void DocumentReader::feed(std::string_view text, Findings& findings) {
  if (has_room(text_, text, findings)) text_ += text;
}

void DocumentReader::finish(Findings& findings) {
  const auto values = std::ranges::count_if(text_, [](char c) { return c == ',' || c == '{'; });
  if (static_cast<std::size_t>(values) > document_values_max)
    return findings.stop(0, fmt::format("the document has more than {} values: split the file",
                                        document_values_max));
  try {
    parse(findings);
  } catch (const std::bad_alloc&) {
    findings.stop(0, "there is not enough memory to read the document: split the file");
  }
}

void DocumentReader::parse(Findings& findings) {
  blank_comments(text_);
  // Pages of an answer, or one record a line.
  json::array documents;
  std::size_t begin = 0;
  do {
    auto parsed = parse_next_document(text_, begin);
    if (!parsed) return findings.stop(0, parsed.error());
    documents.push_back(*std::move(parsed));
  } while (begin < text_.size());
  const bool is_one = documents.size() == 1;
  document(is_one ? std::move(documents.front()) : json::value(std::move(documents)), findings);
}

void add_field(std::vector<Field>& fields, std::string name, const json::value& value) {
  if (const json::array* elements = value.if_array()) {
    std::vector<std::string> texts;
    for (const json::value& element : *elements) texts.push_back(text_of(element));
    fields.push_back({std::move(name), join_tags(texts), {}});
  } else if (const json::object* members = value.if_object()) {
    for (const auto& member : *members)
      fields.push_back({fmt::format("{}.{}", name, std::string_view(member.key())),
                        text_of(member.value()),
                        {}});
    if (members->empty()) fields.push_back({std::move(name), {}, {}});
  } else {
    fields.push_back({std::move(name), text_of(value), {}});
  }
}

void JsonReader::feed(std::string_view text, Findings& findings) {
  text_ += text;
  while (!findings.is_over()) {
    if (scanned_ == begin_) skip_between(findings);
    if (begin_ == text_.size() || text_[begin_] != '{') break;
    const auto end = end_of_object();
    if (!end || !has_room_for(*end - begin_ - std::exchange(escapes_, 0), findings)) break;
    const std::string_view object = std::string_view(text_).substr(begin_, *end - begin_);
    read_object(object, findings);
    line_ += static_cast<std::uint64_t>(std::count(object.begin(), object.end(), '\n'));
    begin_ = scanned_ = *end;
  }
  text_.erase(0, begin_);
  scanned_ -= begin_;
  begin_ = 0;
  if (!findings.is_over()) has_room_for(text_.size() - escapes_, findings);
}

bool JsonReader::has_room_for(std::size_t bytes, Findings& findings) const {
  if (bytes <= record_bytes_max) return true;
  // The choices of a field can reach that limit without the rest of its row.
  const bool is_field = std::string_view(text_).substr(begin_).starts_with(field_row_start);
  if (is_field && bytes <= 2 * record_bytes_max) return true;
  findings.stop(is_array_ ? object_ + 1 : line_,
                fmt::format("the row is longer than {} KiB. Each row must be one JSON object that "
                            "describes one network or address", record_bytes_max >> 10));
  return false;
}

void JsonReader::finish(Findings& findings) {
  if (!text_.empty()) read_object(text_, findings);
  if (is_array_ && !is_closed_ && findings.errors().empty())
    findings.refuse(0, "the file ends inside a JSON array; check whether it is truncated");
}

void JsonReader::skip_between(Findings& findings) {
  for (; begin_ < text_.size() && text_[begin_] != '{' && !findings.is_over(); ++begin_) {
    const char c = text_[begin_];
    if (c == '\n') ++line_;
    if (c == '[' && !is_array_ && object_ == 0) {
      is_array_ = true;
    } else if (c == ']' && is_array_) {
      is_closed_ = true;
    } else if (c != ' ' && c != '\t' && c != '\n' && c != ',') {
      // Files that were concatenated have a byte order mark between their rows.
      std::string_view rest = std::string_view(text_).substr(begin_);
      if (base::is_invisible(base::take_code_point(rest))) {
        begin_ = text_.size() - rest.size() - 1;
        continue;
      }
      // A comment, or what is no object: up to the end of its line, which may be still to come.
      const std::size_t end = text_.find('\n', begin_);
      if (end == std::string::npos || !has_room_for(end - begin_, findings)) break;
      const bool is_comment = c == '#' || text_.compare(begin_, 2, "//") == 0;
      if (!is_comment) findings.refuse(is_array_ ? object_ + 1 : line_,
          "the row is not a JSON object");
      begin_ = end - 1;
    }
  }
  scanned_ = begin_;
}

std::optional<std::size_t> JsonReader::end_of_object() {
  while (scanned_ < text_.size()) {
    const char c = text_[scanned_++];
    if (in_string_) {
      if (!is_escaped_ && c == '"') in_string_ = false;
      is_escaped_ = !is_escaped_ && c == '\\';
      if (is_escaped_) ++escapes_;
    } else if (c == '"') {
      in_string_ = true;
    } else if (c == '{' || c == '[') {
      ++depth_;
    } else if ((c == '}' || c == ']') && --depth_ == 0) {
      return scanned_;
    }
  }
  return std::nullopt;
}

void JsonReader::read_object(std::string_view text, Findings& findings) {
  const std::uint64_t position = is_array_ ? ++object_ : line_;
  auto value = parse_document(text);
  if (!value) return findings.refuse(position, value.error());
  const json::object* members = value->if_object();
  if (members == nullptr) return findings.refuse(position, "the row is not a JSON object");
  if (is_field_row(*members)) {
    auto field = read_definition(*members);
    if (!field) return findings.refuse(position, field.error());
    return findings.add(position, FieldRow{*std::move(field)});
  }
  std::vector<Field> fields;
  fields.reserve(members->size());
  const json::value* derived = members->if_contains("derived");
  if (derived != nullptr && !derived->is_array()) derived = nullptr;  // It is ordinary metadata.
  for (const auto& member : *members)
    if (&member.value() != derived && (!member.value().is_null() || findings.clears_empty()))
      add_field(fields, std::string(member.key()), member.value());
  if (!std::ranges::equal(fields, keys_, {}, &Field::name)) {
    keys_.clear();
    for (const Field& field : fields) keys_.push_back(field.name);
    fields_of_keys_ = fields_of(keys_);
  }
  for (std::size_t i = 0; i < fields.size(); ++i) {
    fields[i].label = keys_[i];
    if (keys_[i] != fields_of_keys_[i] && keys_[i] != "revision")
      fields[i].name = fields_of_keys_[i];
    if (fields_of_keys_[i].empty()) settle_unknown_member(fields[i], findings);
  }
  if (is_exported_row(fields)) {
    mark_verbatim(fields);
    // Earlier releases exported leases without a revision.
    if (members->contains("expires_at") && !members->contains("revision"))
      fields.push_back(unknown_revision_field());
  }
  clear_empty(fields, findings);
  if (derived != nullptr) add_field(fields, hints_field({}).name, *derived);
  std::ranges::move(read_column_values(*value), std::back_inserter(fields));
  add_object(std::move(fields), position, findings);
}

}  // namespace transfer
