// How push and setup put files in place.
#include <catch2/catch.hpp>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "libha/admin/push/local_host.hpp"
#include "libha/config/install_file.hpp"

using namespace wardom;
using namespace wardom::push;

namespace {

class InstallFolder {
 public:
  InstallFolder() { REQUIRE(::mkdtemp(folder_.data()) != nullptr); }
  InstallFolder(const InstallFolder&) = delete;
  InstallFolder& operator=(const InstallFolder&) = delete;
  ~InstallFolder() { std::filesystem::remove_all(folder_); }

  std::string file(const char* name) const { return folder_ + "/" + name; }

 private:
  std::string folder_{std::filesystem::temp_directory_path() / "wardom-install-XXXXXX"};
};

unsigned mode_of(const std::string& path) { return facts_of(path).value_or(FileFacts{}).mode; }

}  // namespace

TEST_CASE_METHOD(InstallFolder, "a_secret_does_not_inherit_an_open_mode") {
  const auto path = file("password");
  REQUIRE(install_file(path, "old", 0644));
  CHECK(mode_of(path) == 0644);
  REQUIRE(install_secret(path, "new"));
  CHECK(mode_of(path) == 0600);
  REQUIRE(install_file(path, "newer", 0644));
  CHECK(mode_of(path) == 0600);
}

TEST_CASE_METHOD(InstallFolder, "links_drafts_and_earlier_copies_are_kept") {
  const auto path = file("wardom.toml");
  REQUIRE(install_secret(path + ".new", "draft"));
  REQUIRE(install_secret(file("target"), "old"));
  std::filesystem::create_symlink("target", path);
  REQUIRE(install_file(path, "new", 0644));
  CHECK(content_of(file("target")) == "new");
  CHECK(content_of(path + ".new") == "draft");
  CHECK(keep_dated_copy(path, "first", "T").value() == path + ".T");
  CHECK(keep_dated_copy(path, "second", "T").value() == path + ".T-2");
  CHECK(keep_dated_copy(path, "first", "T").value() == path + ".T");
  CHECK(content_of(path + ".T") == "first");
}
