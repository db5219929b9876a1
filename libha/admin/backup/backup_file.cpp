#include "libha/admin/backup/backup_file.hpp"

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <boost/json.hpp>
#include <filesystem>
#include <iterator>
#include <utility>

#include "libha/adapters/cluster/corosync_conf/device_file.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/json/lookup.hpp"
#include "libha/config/install_file.hpp"

namespace wardom::backup {
namespace {

namespace json = boost::json;
using json_lookup::list_at;
using json_lookup::text_at;
using json_lookup::value_at;

constexpr const char* kFormat = "wardom-backup";
constexpr int kFormatVersion = 1;
constexpr const char* kCorosyncKey = "/etc/corosync/authkey";

Result<json::array> guests_with_definitions(const rules::Ask& ask, json::array guests) {
  for (auto& guest : guests) {
    const auto shown = ask({{"do", "guest-show"}, {"guest", text_at(guest, "/uuid")}});
    if (shown.exit_code != kDone) return failure(shown.error + "; run this again");
    guest.as_object()["xml"] = text_at(shown.result, "/xml");
    guest.as_object()["needs"] = list_at(shown.result, "/needs");
    guest.as_object()["disks_on"] = value_at(shown.result, "/disks_on");
  }
  return guests;
}

Result<SavedFile> saved_file(const json::value& entry) {
  SavedFile file{text_at(entry, "/path"), text_at(entry, "/text")};
  const auto hex = text_at(entry, "/hex");
  if (hex.size() % 2 != 0 || hex.find_first_not_of("0123456789ABCDEF") != std::string::npos)
    return failure("its copy of " + input::printable(file.path) +
                   " is damaged; use another backup");
  boost::algorithm::unhex(hex, std::back_inserter(file.content));
  return file;
}

// The paths in a backup are written by root, so its wardom.toml has to name them.
Result<void> check_files(Backup& backup) {
  if (backup.files.empty() || backup.files.front().path != kDefaultConfigFile)
    return failure("it holds no wardom.toml; use another backup");
  const auto checked = check_config(backup.files.front().content);
  if (!checked.problems.empty())
    return failure("its wardom.toml has a fault: " +
                   to_text(checked.problems.front(), "wardom.toml"));
  if (checked.config.cluster.name != backup.cluster)
    return failure("its wardom.toml is of another cluster than the rest; use another backup");
  const auto allowed = files_to_save(checked.config);
  for (auto file = backup.files.begin() + 1; file != backup.files.end(); ++file) {
    const auto named = std::ranges::find(allowed, file->path, &ConfigFileEntry::path);
    if (named == allowed.end())
      return failure("it holds " + input::printable(file->path) +
                     ", which its wardom.toml does not name; use another backup");
    file->secret = named->secret;
  }
  return success();
}

}  // namespace

std::vector<ConfigFileEntry> files_to_save(const Config& config) {
  auto files = files_named_by(config);
  files.push_back({corosync_conf::kCorosyncConf, false});
  files.push_back({kCorosyncKey, true});
  return files;
}

Result<Backup> make_backup(const rules::Ask& ask, bool with_secrets) {
  const auto text = read_config_file(kDefaultConfigFile);
  if (!text) return text.error();
  const auto checked = check_config(text.value());
  if (!checked.problems.empty())
    return failure(to_text(checked.problems.front(), kDefaultConfigFile));
  const auto exported = ask({{"do", "guest-export"}});
  if (exported.exit_code != kDone) return failure(exported.error);
  auto guests = guests_with_definitions(ask, list_at(exported.result, "/guests"));
  if (!guests) return guests.error();
  Backup backup{copy_stamp(),
                checked.config.cluster.name,
                text_at(exported.result, "/domain"),
                {{kDefaultConfigFile, text.value()}},
                std::move(guests).value()};
  for (const auto& file : files_to_save(checked.config)) {
    std::error_code unknown;
    if (file.secret && !with_secrets) continue;
    if (file.path == kCorosyncKey && !std::filesystem::exists(file.path, unknown)) continue;
    auto content = read_config_file(file.path);
    if (!content) return content.error();
    backup.files.push_back({file.path, std::move(content).value(), file.secret});
  }
  return backup;
}

std::string backup_text(const Backup& backup) {
  json::array files;
  for (const auto& file : backup.files) {
    const bool is_text = input::is_utf8(file.content);
    files.push_back(json::object{
        {"path", file.path},
        {is_text ? "text" : "hex", is_text ? file.content : boost::algorithm::hex(file.content)}});
  }
  return json::serialize(json::object{{"format", kFormat},
                                      {"version", kFormatVersion},
                                      {"made", backup.made},
                                      {"cluster", backup.cluster},
                                      {"domain", backup.domain},
                                      {"files", std::move(files)},
                                      {"guests", backup.guests}}) +
         "\n";
}

Result<Backup> parse_backup(std::string_view bytes) {
  const auto text = input::decode(std::string(bytes));
  if (!text) return text.error();
  boost::system::error_code error;
  const auto root = json::parse(text.value(), error);
  if (error == json::error::incomplete)
    return failure("it is cut short; copy it again, or use another backup");
  if (error || text_at(root, "/format") != kFormat)
    return failure("it is damaged, or is no file of `wardomctl config backup`");
  if (value_at(root, "/version") != kFormatVersion)
    return failure("it was made by a newer release of Wardom; restore it with that release");
  if (!value_at(root, "/guests").is_array() ||
      !std::ranges::all_of(list_at(root, "/guests"), [](const json::value& guest) {
        return parse_bits(text_at(guest, "/uuid")) && value_at(guest, "/rules").is_object();
      }))
    return failure("its list of guests is damaged; use another backup");
  Backup backup{text_at(root, "/made"),
                text_at(root, "/cluster"),
                text_at(root, "/domain"),
                {},
                list_at(root, "/guests")};
  for (const auto& entry : list_at(root, "/files")) {
    auto file = saved_file(entry);
    if (!file) return file.error();
    backup.files.push_back(std::move(file).value());
  }
  if (const auto checked = check_files(backup); !checked) return checked.error();
  return backup;
}

}  // namespace wardom::backup
