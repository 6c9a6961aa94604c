#include "sqlite/sqlite.hpp"

#include <fmt/format.h>
#include <sqlite3.h>

#include <cstring>
#include <exception>
#include <vector>

#include "base/assert.hpp"

namespace sqlite {

void throw_error(sqlite3* connection, int code) {
  std::string text = connection != nullptr ? sqlite3_errmsg(connection) : sqlite3_errstr(code);
  if (connection != nullptr) {
    const int extended = sqlite3_extended_errcode(connection);
    if ((extended & 0xff) == (code & 0xff)) code = extended;
    const int primary = code & 0xff;
    const int number = sqlite3_system_errno(connection);
    // The number is that of the last failed system call, which need not be this failure's.
    if (number != 0 && (primary == SQLITE_CANTOPEN || primary == SQLITE_IOERR ||
                        primary == SQLITE_FULL))
      text += std::string(": ") + std::strerror(number);
  }
  throw Error(code, text);
}

bool is_corruption(const Error& error) {
  return error.primary_code() == SQLITE_CORRUPT || error.primary_code() == SQLITE_NOTADB;
}

bool is_disk_full(const Error& error) { return error.primary_code() == SQLITE_FULL; }

// ---- Statement ----

void Statement::Finalize::operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }

Statement::Statement(sqlite3* connection, std::string_view sql) {
  sqlite3_stmt* statement = nullptr;
  const int code = sqlite3_prepare_v3(connection, sql.data(), static_cast<int>(sql.size()),
                                      SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
  if (code != SQLITE_OK) throw_error(connection, code);
  statement_.reset(statement);
}

bool Statement::step() {
  const int code = sqlite3_step(statement_.get());
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  throw_error(sqlite3_db_handle(statement_.get()), code);
}

void Statement::reset() {
  // Gives the error of the last step again: that one has been thrown already.
  sqlite3_reset(statement_.get());
}

void Statement::bind(int position, std::int64_t value) {
  ASSERT(sqlite3_bind_int64(statement_.get(), position, value) == SQLITE_OK);
}

void Statement::bind(int position, std::string_view text) {
  const int code = sqlite3_bind_text64(statement_.get(), position,
                                       text.data() != nullptr ? text.data() : "", text.size(),
                                       SQLITE_STATIC, SQLITE_UTF8);
  if (code != SQLITE_OK) throw_error(sqlite3_db_handle(statement_.get()), code);
}

void Statement::bind(int position, Blob blob) {
  const int code = sqlite3_bind_blob64(statement_.get(), position,
                                       blob.bytes.data() != nullptr ? blob.bytes.data() : "",
                                       blob.bytes.size(), SQLITE_STATIC);
  if (code != SQLITE_OK) throw_error(sqlite3_db_handle(statement_.get()), code);
}

void Statement::bind(int position, std::nullptr_t) {
  ASSERT(sqlite3_bind_null(statement_.get(), position) == SQLITE_OK);
}

void Statement::bind(int position, const Value& value) {
  switch (value.type) {
    case Type::integer: return bind(position, value.integer);
    case Type::text: return bind(position, value.bytes);
    case Type::blob: return bind(position, Blob{value.bytes});
    case Type::real: ASSERT_MSG(false, "nobody writes one");
    case Type::null: return bind(position, nullptr);
  }
}

std::uint64_t Statement::number(int column) const {
  return static_cast<std::uint64_t>(integer(column));
}

std::int64_t Statement::integer(int column) const {
  return sqlite3_column_int64(statement_.get(), column);
}

int Statement::columns() const { return sqlite3_column_count(statement_.get()); }

// The value is the column's own, which the sqlite3_value_ functions take without a look at the
// connection.
// Fills the value in place. Copying a value that was just returned stalls the processor, which took
// a quarter of the time of a scan.
static void read_value(sqlite3_value* value, Statement::Value& out) {
  using Type = Statement::Type;
  out.type = static_cast<Type>(sqlite3_value_type(value));
  out.integer = out.type == Type::integer ? sqlite3_value_int64(value) : 0;
  out.bytes = {};
  if (out.type != Type::text && out.type != Type::blob) return;
  // All our files are UTF-8, so the bytes of a text need no conversion.
  if (const void* const data = sqlite3_value_blob(value))
    out.bytes = {static_cast<const char*>(data),
                 static_cast<std::size_t>(sqlite3_value_bytes(value))};
}

Statement::Value Statement::value(int column) const {
  Value out;
  read_value(sqlite3_column_value(statement_.get(), column), out);
  return out;
}

Statement::Type Statement::type(int column) const {
  return static_cast<Type>(sqlite3_column_type(statement_.get(), column));
}

bool Statement::is_null(int column) const {
  return sqlite3_column_type(statement_.get(), column) == SQLITE_NULL;
}

std::string_view Statement::text(int column) const {
  const auto* bytes = sqlite3_column_text(statement_.get(), column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column));
  return bytes != nullptr ? std::string_view(reinterpret_cast<const char*>(bytes), size)
                          : std::string_view();
}

std::string_view Statement::blob(int column) const {
  const void* bytes = sqlite3_column_blob(statement_.get(), column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column));
  return bytes != nullptr ? std::string_view(static_cast<const char*>(bytes), size)
                          : std::string_view();
}

// ---- Connection ----

// Of the whole process, before its first connection. Nobody asks SQLite how much memory it has, and
// counting it takes a lock per allocation; no connection is used by two threads at once. Where
// something else has begun to use SQLite, it stays as it is.
void configure_once() {
  static const bool is_done = [] {
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    sqlite3_config(SQLITE_CONFIG_MULTITHREAD);
    return true;
  }();
  (void)is_done;
}

namespace {

std::string immutable_uri(const std::filesystem::path& path) {
  std::string uri = "file://";
  for (const char c : std::filesystem::absolute(path).string()) {
    switch (c) {
      case '%': uri += "%25"; break;
      case '?': uri += "%3f"; break;
      case '#': uri += "%23"; break;
      default: uri += c;
    }
  }
  return uri + "?immutable=1";
}

// SQLite may take a name that starts with "file:" for a URI. Only a new database can be in memory.
std::string name_for_sqlite(const std::filesystem::path& path, OpenMode mode) {
  if (mode == OpenMode::immutable) return immutable_uri(path);
  const std::string name = path.string();
  const bool is_special =
      name.starts_with("file:") || (name == ":memory:" && mode != OpenMode::create);
  return is_special ? "./" + name : name;
}

}  // namespace

struct Connection::Handle {
  sqlite3* connection = nullptr;
  int wal_pages = 0;

  ~Handle() {
    // close_v2 only waits for statements; ours are members that are declared after the connection.
    sqlite3_close_v2(connection);
  }
};

Connection::Connection(const std::filesystem::path& path, OpenMode mode, const char* vfs)
    : handle_(std::make_unique<Handle>()) {
  configure_once();
  // NOMUTEX: one thread at a time, which the owner sees to.
  const bool reads_only = mode == OpenMode::read_only || mode == OpenMode::immutable;
  const int flags = SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE |
                    (reads_only ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE) |
                    (mode == OpenMode::create ? SQLITE_OPEN_CREATE : 0) |
                    (mode == OpenMode::immutable ? SQLITE_OPEN_URI : 0);
  const std::string name = name_for_sqlite(path, mode);
  const int code = sqlite3_open_v2(name.c_str(), &handle_->connection, flags, vfs);
  if (code != SQLITE_OK) throw_error(handle_->connection, code);
  sqlite3_wal_hook(
      handle_->connection,
      [](void* context, sqlite3*, const char*, int pages) {
        static_cast<Handle*>(context)->wal_pages = pages;
        return SQLITE_OK;
      },
      handle_.get());
}

Connection::Connection(Connection&&) noexcept = default;
Connection& Connection::operator=(Connection&&) noexcept = default;
Connection::~Connection() = default;

Statement Connection::prepare(std::string_view sql) { return Statement(handle(), sql); }

void Connection::execute(const std::string& sql) {
  const int code = sqlite3_exec(handle(), sql.c_str(), nullptr, nullptr, nullptr);
  if (code != SQLITE_OK) throw_error(handle(), code);
}

// To the end: a PRAGMA that writes gives its row first, and its commit may fail after that.
std::int64_t Connection::integer(std::string_view sql) {
  Statement statement = prepare(sql);
  if (!statement.step()) return 0;
  const std::int64_t value = statement.integer(0);
  while (statement.step()) {
  }
  return value;
}

std::string Connection::text(std::string_view sql) {
  Statement statement = prepare(sql);
  if (!statement.step()) return {};
  std::string value(statement.text(0));
  while (statement.step()) {
  }
  return value;
}

void Connection::interrupt() { sqlite3_interrupt(handle()); }

std::int64_t Connection::changes() const { return sqlite3_changes64(handle()); }

std::uint64_t Connection::last_key() const {
  return static_cast<std::uint64_t>(sqlite3_last_insert_rowid(handle()));
}

bool Connection::read_only() const { return sqlite3_db_readonly(handle(), "main") == 1; }

int Connection::wal_pages() const { return handle_->wal_pages; }

void Connection::checkpoint() {
  const int code =
      sqlite3_wal_checkpoint_v2(handle(), nullptr, SQLITE_CHECKPOINT_PASSIVE, nullptr, nullptr);
  if (code != SQLITE_OK) throw_error(handle(), code);
  handle_->wal_pages = 0;
}

namespace {

void require_ok(int code) {
  if (code != SQLITE_OK) throw Error(code, sqlite3_errstr(code));
}

// SQLite's own: to close a second descriptor would drop its locks.
sqlite3_file& main_file(sqlite3* connection) {
  sqlite3_file* file = nullptr;
  require_ok(sqlite3_file_control(connection, "main", SQLITE_FCNTL_FILE_POINTER, &file));
  return *file;
}

}  // namespace

void Connection::sync() {
  sqlite3_file& file = main_file(handle());
  require_ok(file.pMethods->xSync(&file, SQLITE_SYNC_NORMAL));
}

void Connection::scan(std::string_view table, std::string_view where, const RowVisitor& visit) {
  scan(table, where, {}, visit);
}

void Connection::scan(std::string_view table, std::string_view where,
                      std::span<const KeyRange> ranges, const RowVisitor& visit) {
  struct Scan {
    const RowVisitor& visit;
    std::vector<Statement::Value> values;
    std::exception_ptr failure;
  } scan{visit, {}, {}};
  const auto step = [](sqlite3_context* context, int count, sqlite3_value** values) {
    Scan& state = *static_cast<Scan*>(sqlite3_user_data(context));
    try {
      state.values.resize(static_cast<std::size_t>(count));
      for (std::size_t i = 0; i < state.values.size(); ++i) read_value(values[i], state.values[i]);
      state.visit(state.values);
    } catch (...) {
      state.failure = std::current_exception();
      sqlite3_result_error(context, "the scan was stopped", -1);
    }
  };
  const std::string columns =
      text(fmt::format("SELECT group_concat(name) FROM pragma_table_info('{}')", table));
  require_ok(sqlite3_create_function(handle(), "visit_row", -1, SQLITE_UTF8 | SQLITE_DIRECTONLY,
                                     &scan, nullptr, step, [](sqlite3_context*) {}));
  try {
    Statement rows =
        prepare(fmt::format("SELECT visit_row({}) FROM {} NOT INDEXED {}", columns, table, where));
    if (ranges.empty()) rows.run();
    for (const auto& [from, to] : ranges) rows.run(from, to);
  } catch (const Error&) {
    if (!scan.failure) throw;
  }
  if (scan.failure) std::rethrow_exception(scan.failure);
}

void Connection::read_ahead(const std::function<bool()>& is_cancelled) {
  constexpr int piece_bytes = 64 << 10;  // the largest page: a VFS need not take more
  sqlite3_file& file = main_file(handle());
  sqlite3_int64 size = 0;
  require_ok(file.pMethods->xFileSize(&file, &size));
  std::string piece(piece_bytes, '\0');
  for (sqlite3_int64 at = 0; at + piece_bytes <= size; at += piece_bytes) {
    if (is_cancelled && is_cancelled()) return;
    require_ok(file.pMethods->xRead(&file, piece.data(), piece_bytes, at));
  }
}

void Connection::checkpoint_on_close(bool is_wanted) {
  require_ok(
      sqlite3_db_config(handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, is_wanted ? 0 : 1, nullptr));
}

bool Connection::in_transaction() { return sqlite3_get_autocommit(handle()) == 0; }

void Connection::forget_cached_pages() { sqlite3_db_release_memory(handle()); }

void Connection::reset_statements() {
  for (sqlite3_stmt* statement = sqlite3_next_stmt(handle(), nullptr); statement != nullptr;
       statement = sqlite3_next_stmt(handle(), statement))
    sqlite3_reset(statement);
}

sqlite3* Connection::handle() const { return handle_->connection; }

}  // namespace sqlite
