#include "libha/admin/setup/ceph_interview.hpp"

#include <boost/outcome/try.hpp>
#include <fstream>
#include <sstream>

#include "libha/admin/setup/explanations.hpp"
#include "libha/base/input/text.hpp"
#include "libha/config/values.hpp"

namespace wardom::setup {
namespace {

Result<CephUser> read_ceph_user(const std::string& path) {
  constexpr std::size_t kMaxKeyringBytes = std::size_t{64} * 1024;
  std::ifstream file(path, std::ios::binary);
  if (!file) return failure(path + " cannot be read; save `ceph auth get client.wardom` in a file");
  BOOST_OUTCOME_TRY(auto bytes, input::read_bytes(file, kMaxKeyringBytes));
  BOOST_OUTCOME_TRY(auto text, input::decode_lines(std::move(bytes)));
  return ceph_user_in(text);
}

}  // namespace

Result<CephUser> ceph_user_in(std::string_view text) {
  constexpr std::string_view kSection = "[client.";
  CephUser user{Config::Ceph{}.user, ""};
  int keys = 0;
  std::istringstream lines{std::string(text)};
  for (std::string whole; std::getline(lines, whole);) {
    auto line = input::trim(whole);
    if (line.starts_with(kSection) && line.ends_with(']'))
      user.name = line.substr(kSection.size(), line.size() - kSection.size() - 1);
    if (const auto equals = line.find('='); input::trim(line.substr(0, equals)) == "key")
      line = input::trim(line.substr(equals + 1));
    if (!is_ceph_key(line)) continue;
    user.key = line;
    ++keys;
  }
  if (keys == 1) return user;
  return failure("it has " + std::to_string(keys) +
                 " keys; give a file with what `ceph auth get client.wardom` prints");
}

Outcome<void> ask_for_ceph(const Options& options, const Dialogue& dialogue, Choices& choices) {
  if (choices.ceph_image().empty()) {
    if (!options.ceph_key_file && options.storage_fence != "yes") return success();
    return stop(kUsage,
                "--ceph-key-file and --storage-fence need the state volume on Ceph: map an image "
                "on all hosts, and give --volume /dev/rbd/POOL/IMAGE");
  }
  auto asked = dialogue.settle({"--ceph-key-file", "Keyring of Wardom's Ceph user",
                                options.ceph_key_file, "/etc/ceph/ceph.client.wardom.keyring"},
                               [&](const std::string& path) -> Result<void> {
                                 BOOST_OUTCOME_TRY(auto user, read_ceph_user(path));
                                 choices.ceph_user = user.name;
                                 choices.ceph_key = user.key;
                                 return success();
                               });
  if (!asked) return asked;
  if (!options.storage_fence)
    dialogue.say("Storage fencing. " + std::string(explanation_of("--storage-fence")));
  return dialogue.settle({"--storage-fence", "May Ceph bar a silent host?", options.storage_fence,
                          choices.storage_fence},
                         one_of({"yes", "no"}, choices.storage_fence));
}

}  // namespace wardom::setup
