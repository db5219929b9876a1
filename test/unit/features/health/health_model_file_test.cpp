// The disk model's file, and the choice between the site's and the shipped one.
#include <sys/stat.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <string>

#include "libha/features/health/model/model_choice.hpp"
#include "libha/features/health/model/model_file.hpp"

namespace wardom::health_model {
namespace {

using Catch::Contains;

ModelFile small_model() {
  return {"generated drives",
          "for a test",
          {{30, {7, 9}}},
          {{{0.1F, 1, 56, true}, {-1}, {2}, {0.5}}, {0, 3}, -5.5, 0.9}};
}

std::string refusal_of(const std::string& text) {
  const auto file = parse_model(text);
  REQUIRE_FALSE(file);
  return file.error().message;
}

struct SiteFile {
  std::filesystem::path path{std::filesystem::temp_directory_path() /
                             ("wardom-model-" + std::to_string(::getpid()))};
  ~SiteFile() { std::filesystem::remove(path); }
  void write(const std::string& text) const { std::ofstream(path) << text; }
};

TEST_CASE("a_model_is_read_as_it_was_written") {
  CHECK(parse_model(model_text(small_model())).value() == small_model());
  CHECK(model_text(shipped_model()) == shipped_model_text());
}

TEST_CASE("the_shipped_model_is_small_and_gives_credit") {
  CHECK(shipped_model_text().size() < 100'000);
  CHECK_THAT(shipped_model().credit, Contains("Backblaze") && Contains("Christoffersen"));
}

TEST_CASE("a_credit_stays_one_line_of_text") {
  ModelFile file = small_model();
  file.credit = "a\ntree 9 \x1b[0m";
  const auto read = parse_model(model_text(file)).value();
  CHECK(read.credit == "a\\x0atree 9 \\x1b[0m");
  CHECK(read.model == file.model);
}

TEST_CASE("no_change_of_a_byte_and_no_cut_goes_unnoticed") {
  const std::string text = model_text(small_model());
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string changed = text;
    changed[at] ^= 1;
    CHECK_FALSE(parse_model(changed));
    CHECK_FALSE(parse_model(text.substr(0, at)));
  }
}

TEST_CASE("a_refusal_names_its_cause") {
  const std::string text = model_text(small_model());
  CHECK_THAT(refusal_of(""), Contains("is empty"));
  CHECK_THAT(refusal_of(R"({"learner":{}})"), Contains("no disk model of Wardom"));
  CHECK_THAT(refusal_of("wardom-disk-model 2\n"), Contains("format 2") && Contains("upgrade"));
  CHECK_THAT(refusal_of("wardom-disk-model 1\r\n"), Contains("CR LF"));
  CHECK_THAT(refusal_of(text.substr(0, 60)), Contains("cut short"));
  CHECK_THAT(refusal_of(text + "x"), Contains("checksum does not match"));

  const std::string head = "wardom-disk-model 1\ncalibration 0 1\nfeature hours\n";
  CHECK(parse_model(with_checksum(head + "tree 0<1 2 3\n")));
  CHECK_THAT(refusal_of(with_checksum(head)), Contains("no tree"));
  CHECK_THAT(refusal_of(with_checksum(head + "feature colour\n")), Contains("\"colour\""));
  for (const char* line : {"tree 0<1 2\n", "tree 1<1 2 3\n", "tree 1 2\n", "tree nan\n",
                           "tree 1e9\n", "tree\n", "calibration 0 1\n", "fitted 100\n", "leaf\n"})
    CHECK_THAT(refusal_of(with_checksum(head + line)), Contains("line 4"));
  std::string forest = head;
  for (std::size_t i = 0; i <= kMaxModelTrees; ++i) forest += "tree 0\n";
  CHECK_FALSE(parse_model(with_checksum(forest)));
}

TEST_CASE("a_pipe_and_a_huge_file_are_not_read") {
  const SiteFile site;
  site.write(std::string(kMaxModelBytes + 1, 'x'));
  CHECK_THAT(read_model(site.path).error().message, Contains("too large"));
  std::filesystem::remove(site.path);
  REQUIRE(::mkfifo(site.path.c_str(), 0600) == 0);
  CHECK_THAT(read_model(site.path).error().message, Contains("no regular file"));
}

TEST_CASE("the_last_good_model_stays") {
  const SiteFile site;
  ModelChoice choice(site.path);
  CHECK(choice.origin() == "shipped");
  CHECK(choice.problem().empty());
  CHECK_FALSE(choice.refresh());

  site.write(model_text(small_model()));
  CHECK(choice.refresh());
  CHECK_FALSE(choice.refresh());
  CHECK(choice.origin() == site.path.string());

  site.write(model_text(small_model()).substr(0, 70));
  CHECK_FALSE(choice.refresh());
  CHECK(*choice.model() == small_model().model);
  CHECK_THAT(choice.problem(), Contains(site.path.string()) && Contains("last good"));
  const ModelChoice restarted(site.path);
  CHECK(restarted.file() == shipped_model());
  CHECK_THAT(restarted.problem(), Contains("cut short") && Contains("shipped"));

  std::filesystem::remove(site.path);
  CHECK(choice.refresh());
  CHECK(choice.file() == shipped_model());
  CHECK(choice.problem().empty());
}

}  // namespace
}  // namespace wardom::health_model
