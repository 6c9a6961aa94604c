#include "transfer/workbook/zip_reader.hpp"

#include <fmt/format.h>
#include <minizip/unzip.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/ascii.hpp"
#include "transfer/rows/workbook_options.hpp"
#include "transfer/workbook/binary.hpp"

namespace transfer::workbook {

namespace {

constexpr std::size_t unzip_piece_bytes = 64u << 10;
// The size of a tag is limited, because Expat parses an unfinished tag again with each piece, which
// would take quadratic time.
constexpr std::size_t tag_bytes_max = 1u << 20;

struct MemoryFile {
  std::string_view bytes;
  // A modifiable copy of the file. After the first modification, `bytes` points into this copy.
  std::string copy;
  std::uint64_t offset = 0;
};

zlib_filefunc64_def functions_for(MemoryFile& memory) {
  zlib_filefunc64_def functions{};
  functions.opaque = &memory;
  functions.zopen64_file = [](void* self, const void*, int) { return self; };
  functions.zread_file = [](void* self, void*, void* out, uLong size) -> uLong {
    auto& file = *static_cast<MemoryFile*>(self);
    const std::size_t count = file.bytes.copy(static_cast<char*>(out), size, file.offset);
    file.offset += count;
    return count;
  };
  functions.ztell64_file = [](void* self, void*) -> ZPOS64_T {
    return static_cast<MemoryFile*>(self)->offset;
  };
  functions.zseek64_file = [](void* self, void*, ZPOS64_T offset, int origin) -> long {
    auto& file = *static_cast<MemoryFile*>(self);
    if (origin == ZLIB_FILEFUNC_SEEK_CUR) offset += file.offset;
    if (origin == ZLIB_FILEFUNC_SEEK_END) offset += file.bytes.size();
    if (offset > file.bytes.size()) return -1;
    file.offset = offset;
    return 0;
  };
  functions.zclose_file = [](void*, void*) { return 0; };
  functions.zerror_file = [](void*, void*) { return 0; };
  return functions;
}

// Copies the ZIP64 sizes and offset of one directory record into its 32-bit fields. Some libraries
// always write these values as ZIP64, and minizip 1.1 misreads them on 64-bit systems.
void narrow_zip64_fields(MemoryFile& file, std::size_t record_at) {
  constexpr std::size_t unpacked_size_at = 24, packed_size_at = 20, header_offset_at = 42;
  constexpr std::size_t name_size_at = 28, extra_size_at = 30, name_at = 46, zip64_id = 1;
  const std::string_view record = slice(file.bytes, record_at, file.bytes.size());
  std::string_view extra = slice(record, name_at + integer_at(record, name_size_at, 2),
                                 integer_at(record, extra_size_at, 2));
  while (!extra.empty() && integer_at(extra, 0, 2) != zip64_id)
    extra = slice(extra, 4 + integer_at(extra, 2, 2), extra.size());
  std::string_view values = slice(extra, 4, integer_at(extra, 2, 2));
  for (const std::size_t field_at : {unpacked_size_at, packed_size_at, header_offset_at}) {
    if (values.size() < 8 || integer_at(record, field_at, 4) != UINT32_MAX) continue;
    if (integer_at(values, 4, 4) != 0) return;
    if (file.copy.empty()) file.bytes = file.copy.assign(file.bytes);
    values.copy(&file.copy[record_at + field_at], 4);
    values.remove_prefix(8);
  }
}

std::string entry_key(std::string_view name) {
  std::string key = base::lower_case(name);
  std::ranges::replace(key, '\\', '/');
  if (key.starts_with('/')) key.erase(0, 1);
  return key;
}

// Parses one entry, and refuses a tag or comment that does not end within tag_bytes_max.
class EntryParser final : private XmlHandler {
 public:
  explicit EntryParser(XmlHandler& handler) : handler_(handler), parser_(*this, false) {}

  bool feed(std::string_view piece, bool is_last) {
    silent_bytes_ += piece.size();
    return parser_.feed(piece, is_last) && silent_bytes_ <= tag_bytes_max;
  }
  std::string error() const {
    if (!parser_.error().empty() || silent_bytes_ <= tag_bytes_max) return parser_.error();
    return "an XML tag is longer than 1 MiB";
  }

 private:
  bool start(std::string_view name, const XmlAttributes& attributes) override {
    silent_bytes_ = 0;
    return handler_.start(name, attributes);
  }
  bool end(std::string_view name) override { return handler_.end(name); }
  bool text(std::string_view piece) override {
    silent_bytes_ = 0;
    return handler_.text(piece);
  }

  XmlHandler& handler_;
  XmlParser parser_;
  std::size_t silent_bytes_ = 0;  // The bytes that were fed since the last call of the handler.
};

constexpr std::size_t tag_name_bytes_max = 64;

// Returns the offset of "<element" or "<prefix:element". Text content cannot match by accident,
// because XML escapes "<" there.
std::size_t find_start_tag(std::string_view xml, std::string_view element) {
  for (std::size_t at = xml.find(element); at != xml.npos; at = xml.find(element, at + 1)) {
    const std::size_t from = at - std::min(at, tag_name_bytes_max - element.size());
    const std::string_view before = xml.substr(from, at - from);
    const std::size_t open = before.find_last_of("<>/ \"'");
    if (open == before.npos || before[open] != '<') continue;
    if (before.ends_with('<') || before.ends_with(':')) return from + open;
  }
  return xml.npos;
}

}  // namespace

std::string damaged(std::string_view cause) {
  return fmt::format("the workbook cannot be read, because {}: open it in a spreadsheet program "
                     "and save it again as .xlsx", cause);
}

std::string too_large(std::string_view what, std::size_t bytes_max) {
  return fmt::format("the workbook is too large, because {} more than {} MiB: split the workbook, "
                     "{}or save its sheets as CSV", what, bytes_max >> 20,
                     bytes_max == upload_unpacked_bytes_max ? "use `ipam import`, " : "");
}

struct ZipReader::File {
  struct Close {
    void operator()(void* open) const { unzClose(open); }
  };
  MemoryFile memory;
  std::unique_ptr<void, Close> zip;
};

ZipReader::ZipReader(std::string_view bytes, std::size_t unpacked_bytes_max)
    : file_(std::make_unique<File>()), unpacked_bytes_max_(unpacked_bytes_max) {
  file_->memory.bytes = bytes;
  zlib_filefunc64_def functions = functions_for(file_->memory);
  file_->zip.reset(unzOpen2_64("", &functions));
  if (file_->zip)
    list_entries();
  else if (bytes.starts_with("PK"))
    fail("the workbook is incomplete or damaged: copy it again, and if you upload it with curl, "
         "use --data-binary @FILE");
  else
    fail("the file is not an .xlsx or .ods workbook: omit the format to have it detected");
}

ZipReader::~ZipReader() = default;

void ZipReader::list_entries() {
  void* const zip = file_->zip.get();
  int status = unzGoToFirstFile(zip);
  for (std::size_t count = 1; status == UNZ_OK; ++count) {
    if (count > archive_entries_max) {
      fail(fmt::format("the workbook has more than {} parts: split it", archive_entries_max));
      return;
    }
    std::array<char, 256> name{};
    unz_file_info64 info{};
    unz64_file_pos position{};
    if (unzGetFilePos64(zip, &position) != UNZ_OK) break;
    narrow_zip64_fields(file_->memory, position.pos_in_zip_directory);
    status = unzGetCurrentFileInfo64(zip, &info, name.data(), name.size() - 1, nullptr, 0, nullptr,
                                     0);
    if (status != UNZ_OK) break;
    entries_[entry_key(name.data())] = {position.pos_in_zip_directory, position.num_of_file,
                                        info.uncompressed_size, (info.flag & 1) != 0};
    status = unzGoToNextFile(zip);
  }
  if (status != UNZ_END_OF_LIST_OF_FILE) fail(damaged("its list of parts is damaged"));
}

bool ZipReader::has(std::string_view name) const { return entries_.contains(entry_key(name)); }

bool ZipReader::fail(std::string error) {
  if (error_.empty()) error_ = std::move(error);
  return false;
}

bool ZipReader::scan(std::string_view name, const std::function<bool(std::string_view)>& take) {
  if (!error_.empty()) return false;
  const auto found = entries_.find(entry_key(name));
  if (found == entries_.end()) return fail(damaged(fmt::format("its part {:?} is missing", name)));
  const Entry& entry = found->second;
  if (entry.is_encrypted) return fail(std::string(password_protected));
  if (entry.bytes > unpacked_bytes_max_ - unpacked_bytes_)
    return fail(too_large("it unpacks to", unpacked_bytes_max_));
  void* const zip = file_->zip.get();
  const unz64_file_pos position{entry.directory_offset, entry.index};
  bool is_intact = unzGoToFilePos64(zip, &position) == UNZ_OK && unzOpenCurrentFile(zip) == UNZ_OK;
  std::string piece(std::min<std::uint64_t>(unzip_piece_bytes, entry.bytes), '\0');
  // Unpack at most the size that the ZIP directory states for the entry. If that size is wrong, the
  // checksum check fails.
  for (std::uint64_t left = entry.bytes; is_intact && left > 0;) {
    const auto wanted = static_cast<unsigned>(std::min<std::uint64_t>(piece.size(), left));
    const int count = unzReadCurrentFile(zip, piece.data(), wanted);
    is_intact = count > 0;
    if (!is_intact) break;
    left -= static_cast<std::uint64_t>(count);
    if (!take({piece.data(), static_cast<std::size_t>(count)})) return false;
  }
  if (is_intact && unzCloseCurrentFile(zip) == UNZ_OK) return true;
  return fail(damaged(fmt::format("its part {:?} is damaged", name)));
}

bool ZipReader::parse(std::string_view name, XmlHandler& handler) {
  EntryParser parser(handler);
  const auto take = [&](std::string_view piece) {
    unpacked_bytes_ += piece.size();
    return parser.feed(piece, false);
  };
  if (scan(name, take) && parser.feed({}, true)) return true;
  if (parser.error().empty()) return false;
  return fail(damaged(fmt::format("{} in its part {:?}", parser.error(), name)));
}

bool ZipReader::parse_element(std::string_view name, std::string_view element,
                              XmlHandler& handler) {
  EntryParser parser(handler);
  std::string window;
  bool is_found = false;
  scan(name, [&](std::string_view piece) {
    if (is_found) return parser.feed(piece, false);
    window.erase(0, window.size() - std::min(window.size(), tag_name_bytes_max));
    window += piece;
    const std::size_t at = find_start_tag(window, element);
    is_found = at != window.npos;
    return !is_found || parser.feed(std::string_view(window).substr(at), false);
  });
  // Parser errors are ignored here, because the parser starts in the middle of the document and
  // always fails after the element. A later call of parse() reports XML that is really malformed.
  return error_.empty();
}

}  // namespace transfer::workbook
