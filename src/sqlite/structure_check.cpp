#include "sqlite/structure_check.hpp"

#include <chrono>

#include "sqlite/database.hpp"

namespace sqlite {

// SQLite keeps the process's locks on a file for as long as one of its connections needs them, so
// that the end of this one does not let go of the owner's.
StructureCheck::StructureCheck(const std::filesystem::path& path, const char* vfs, Work work)
    : connection_(path, OpenMode::immutable, vfs),
      found_(std::async(std::launch::async, [this, work] { return run(work); })) {}

StructureCheck::~StructureCheck() {
  is_cancelled_ = true;
  // An interruption is lost if it comes before the statement has begun.
  while (found_.valid() && !can_finish()) {
    connection_.interrupt();
    found_.wait_for(std::chrono::milliseconds(1));
  }
}

bool StructureCheck::can_finish() const {
  return found_.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
}

std::string StructureCheck::run(Work work) {
  const auto is_cancelled = [this] { return is_cancelled_.load(); };
  connection_.execute("PRAGMA cell_size_check=ON; PRAGMA trusted_schema=OFF; "
                      "PRAGMA mmap_size=0; PRAGMA temp_store=MEMORY");
  if (work == Work::complete) return check_structure(connection_, is_cancelled);
  connection_.read_ahead(is_cancelled);
  return "ok";
}

}  // namespace sqlite
