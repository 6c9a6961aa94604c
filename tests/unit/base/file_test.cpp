// Tests the reading and the atomic writing of small files.
#include "base/file.hpp"

#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <iterator>
#include <string>

#include "base/file_descriptor.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace {

namespace fs = std::filesystem;
using base::Durability;

struct FileFixture {
  TemporaryDirectory temporary;
  fs::path file = temporary / "file";
  fs::path directory = file.parent_path();

  std::string content() const { return *base::read_file(file, 100); }
  auto entry_count() const { return std::distance(fs::directory_iterator(directory), {}); }
};

TEST_CASE_FIXTURE(FileFixture, "read_file returns every byte up to its limit") {
  const std::string text = std::string(40'000, '\0') + "\r\n\xff";
  REQUIRE_FALSE(base::create_file(file, text));
  CHECK(*base::read_file(file, text.size()) == text);
  CHECK(base::read_file(file, text.size() - 1).error() == std::errc::file_too_large);
  REQUIRE_FALSE(base::replace_file(file, "", Durability::unsynced));
  CHECK(base::read_file(file, 0)->empty());
}

TEST_CASE("read_file does not rely on the reported size") {
  CHECK_FALSE(base::read_file("/proc/self/stat", 4096)->empty());
  CHECK(base::read_file("/dev/zero", 100'000).error() == std::errc::file_too_large);
}

TEST_CASE_FIXTURE(FileFixture, "read_file reports why it cannot read") {
  CHECK(base::read_file(file, 1).error() == std::errc::no_such_file_or_directory);
  CHECK(base::read_file(directory, 1).error() == std::errc::is_a_directory);
}

TEST_CASE_FIXTURE(FileFixture, "replace_file does not change the file that a reader has open") {
  REQUIRE_FALSE(base::replace_file(file, "first", Durability::synced));
  fs::create_hard_link(file, directory / "reader");
  REQUIRE_FALSE(base::replace_file(file, "2nd", Durability::unsynced));
  CHECK(content() == "2nd");
  CHECK(*base::read_file(directory / "reader", 100) == "first");
  CHECK(entry_count() == 2);
}

TEST_CASE_FIXTURE(FileFixture, "create_file keeps an existing file") {
  REQUIRE_FALSE(base::create_file(file, "first"));
  CHECK(base::create_file(file, "second") == std::errc::file_exists);
  CHECK(content() == "first");
  CHECK(entry_count() == 1);
}

TEST_CASE_FIXTURE(FileFixture, "a failed write leaves no temporary file") {
  CHECK(base::create_file(file / "below", "x") == std::errc::no_such_file_or_directory);
  fs::create_directory(file);
  CHECK(base::replace_file(file, "x", Durability::synced) == std::errc::is_a_directory);
  CHECK(entry_count() == 1);
}

TEST_CASE_FIXTURE(FileFixture, "the umask restricts only the default permissions") {
  const mode_t previous = ::umask(077);
  CHECK_FALSE(base::create_file(file, "x"));
  CHECK_FALSE(base::create_file(directory / "shared", "x", fs::perms(0644)));
  ::umask(previous);
  CHECK(fs::status(file).permissions() == base::owner_only);
  CHECK(fs::status(directory / "shared").permissions() == fs::perms(0644));
}

TEST_CASE_FIXTURE(FileFixture, "a temporary file that a crash left behind is not written to") {
  REQUIRE_FALSE(base::create_file(directory / "other", "unchanged"));
  fs::create_symlink("other", file.string() + "." + std::to_string(::getpid()) + ".tmp");
  REQUIRE_FALSE(base::create_file(file, "secret", base::owner_only));
  CHECK(content() == "secret");
  CHECK(*base::read_file(directory / "other", 100) == "unchanged");
  CHECK(entry_count() == 2);
}

}  // namespace

TEST_CASE("a file descriptor is closed by its last owner, or when it is replaced") {
  const auto is_open = [](int descriptor) { return ::fcntl(descriptor, F_GETFD) >= 0; };
  const int first = ::open("/dev/null", O_RDONLY);
  const int second = ::open("/dev/null", O_RDONLY);
  {
    base::FileDescriptor owner;
    CHECK_FALSE(owner.is_open());
    owner = base::FileDescriptor(first);
    CHECK(is_open(first));
    owner = base::FileDescriptor(second);
    CHECK_FALSE(is_open(first));
    CHECK(is_open(second));
  }
  CHECK_FALSE(is_open(second));
}
