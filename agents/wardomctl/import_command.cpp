#include "agents/wardomctl/import_command.hpp"

#include <stdlib.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <memory>
#include <vector>

#include "agents/wardomctl/audit_record.hpp"
#include "libha/admin/import/cib.hpp"
#include "agents/wardomctl/command.hpp"
#include "libha/admin/import/virtualdomain.hpp"
#include "libha/base/input/text.hpp"
#include "libha/base/proc/child.hpp"

namespace wardom::ctl {

BOOST_DESCRIBE_STRUCT(ImportedResource, (), (id, left_out, warnings, reasons))
void json_keys(mapping::Keys<ImportedResource>& keys) {
  keys.derive_before(&ImportedResource::left_out, "becomes_guest",
                     [](const ImportedResource& one) { return one.reasons.empty(); });
}

struct ImportResult {
  std::vector<ImportedResource> resources{};
  bool applied{false};
};
BOOST_DESCRIBE_STRUCT(ImportResult, (), (resources, applied))

namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

// For each run of cibadmin, crm_diff or diff, which take seconds on the largest CIB.
constexpr std::chrono::minutes kToolTimeout{5};

struct ImportOptions {
  std::string file;  // empty: this cluster's CIB; "-": standard input
  std::vector<std::string> dropped;
  bool dry_run{false};
  bool apply{false};
  bool print{false};
  bool restart_guests{false};
  bool as_json{false};
};

// A program of Pacemaker's, or diff(1): what it prints, if it ends with 0 or `fine`.
Result<std::string> said_by(const std::vector<std::string>& words, int fine = 0) {
  auto ran = proc::run_child(words, kToolTimeout, {}, {kMaxCibBytes, /*inherit=*/true});
  if (ran.start_error != 0) return failure(words[0] + ": " + std::strerror(ran.start_error));
  if (ran.timed_out)
    return failure(words[0] + " did not end within " + std::to_string(kToolTimeout.count()) +
                   " minutes and was killed; check " +
                   (words[0] == "cibadmin" ? "that Pacemaker answers (`crm_mon -1`)"
                                           : "this host's load and its temporary directory") +
                   ", then run this command without --apply to see what is left to change");
  if (ran.code != 0 && ran.code != fine)
    return failure(words[0] + " failed; what it said stands above");
  return std::move(ran.said);
}

// A directory of our own, gone with its owner. A CIB holds passwords of fencing devices.
class Folder {
 public:
  Folder() {
    std::string name = (fs::temp_directory_path() / "wardomctl-XXXXXX").string();
    if (::mkdtemp(name.data()) != nullptr) path_ = name;
  }
  ~Folder() {
    std::error_code ignored;
    if (!path_.empty()) fs::remove_all(path_, ignored);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  Result<std::string> put(const char* name, const std::string& text) const {
    const auto path = (path_ / name).string();
    std::ofstream file(path, std::ios::binary);
    file << text << "\n";
    if (path_.empty() || !file.flush())
      return failure("a temporary file cannot be written: " + std::string(std::strerror(errno)));
    return path;
  }

 private:
  fs::path path_;
};

// Both texts as files, for a program that compares them.
Result<std::string> compared(std::vector<std::string> words, const std::string& before,
                             const std::string& after, const std::string& before_option = "",
                             const std::string& after_option = "") {
  const Folder folder;
  const auto one = folder.put("before", before);
  if (!one) return one.error();
  const auto two = folder.put("after", after);
  if (!two) return two.error();
  words.push_back(before_option + one.value());
  words.push_back(after_option + two.value());
  return said_by(words, 1);
}

std::string name_of(const ImportOptions& options) {
  if (options.file.empty()) return "the cluster's CIB";
  return options.file == "-" ? "standard input" : options.file;
}

Result<std::string> read_cib(const ImportOptions& options) {
  if (options.file.empty()) {
    auto cib = said_by({"cibadmin", "--query"});
    if (cib || ::geteuid() == 0) return cib;
    return failure(cib.error().message +
                   "; without a FILE, `import-virtualdomain` needs root, or the group haclient");
  }
  std::ifstream opened;
  if (options.file != "-") opened.open(options.file, std::ios::binary);
  std::istream& in = options.file == "-" ? std::cin : opened;
  if (!in) return failure(options.file + ": " + std::strerror(errno));
  auto text = input::read_bytes(in, kMaxCibBytes);
  if (text) text = input::decode(std::move(text).value());
  if (!text) return failure(name_of(options) + ": " + text.error().message);
  return text;
}

std::string report(const Imported& imported) {
  std::string text;
  for (const auto& one : imported.resources) {
    text += one.id + (one.reasons.empty() ? ": becomes ocf:wardom:Guest\n"
                                          : ": stays ocf:heartbeat:VirtualDomain\n");
    for (const auto& out : one.left_out) text += "  left out: " + out + "\n";
    for (const auto& warning : one.warnings) text += "  warning: " + warning + "\n";
    for (const auto& reason : one.reasons) text += "  " + reason + "\n";
  }
  return text.empty() ? "no resource is of ocf:heartbeat:VirtualDomain\n" : text;
}

// Printed last, where a long diff does not push them off the screen.
std::string risks_of(const Imported& imported) {
  std::string text;
  for (const auto& one : imported.resources)
    for (const auto& risk : one.risks) text += "warning: " + one.id + ": " + risk + "\n";
  return text;
}

json::value to_json(const Imported& imported, bool applied) {
  ImportResult result{imported.resources, applied};
  for (auto& one : result.resources)
    one.warnings.insert(one.warnings.end(), one.risks.begin(), one.risks.end());
  return mapping::write(result);
}

// By what has changed, so that what others changed meanwhile stays.
Result<void> apply(const Imported& imported) {
  const auto patch = compared({"crm_diff", "--no-version"}, imported.before, imported.after,
                              "--original=", "--new=");
  if (!patch) return patch.error();
  const Folder folder;
  const auto file = folder.put("patch", patch.value());
  if (!file) return file.error();
  const auto done = said_by({"cibadmin", "--patch", "--xml-file=" + file.value()});
  if (!done) return done.error();
  return success();
}

int import(const ImportOptions& options, const std::string& socket) {
  if (options.apply && !options.file.empty())
    return fail(kUsage, "--apply changes this cluster's CIB, and takes no file");
  const auto cib = read_cib(options);
  if (!cib) return fail(kFailed, cib.error().message);
  const auto imported = import_virtualdomain(
      cib.value(), std::set<std::string>(options.dropped.begin(), options.dropped.end()),
      slowest_proof(socket));
  if (!imported)
    return fail(kFailed, name_of(options) + ": " + imported.error().message);
  const auto& found = imported.value();
  if (options.apply && found.some()) {
    if (!found.in_maintenance && !options.restart_guests)
      return fail(kRefused,
                  "Pacemaker stops and starts a resource whose agent changes: set the cluster's "
                  "property maintenance-mode to true first, run `crm_resource --refresh` "
                  "afterwards, and see all guests Started before it is false again; or say "
                  "--restart-guests");
    if (const auto done = apply(found); !done) return fail(kFailed, done.error().message);
  }
  if (options.print) {
    std::cerr << report(found) << risks_of(found);
    std::cout << found.after << "\n";
  } else if (options.as_json) {
    std::cout << to_json(found, options.apply && found.some()) << "\n";
  } else {
    const auto changes = compared({"diff", "--unified=1", "--label=before", "--label=after"},
                                  found.before, found.after);
    if (!changes) return fail(kFailed, changes.error().message);
    std::cout << report(found) << changes.value() << risks_of(found);
    if (found.some())
      std::cout << (options.apply ? "applied; now: crm_resource --refresh\n"
                                  : "nothing was changed; --apply does it\n");
  }
  return found.all() ? kDone : kRefused;
}

}  // namespace

void add_import_command(CLI::App& app, const std::string& socket, int& exit_code) {
  auto options = std::make_shared<ImportOptions>();
  auto* command = app.add_subcommand(
      "import-virtualdomain", "Convert Pacemaker's VirtualDomain resources to ocf:wardom:Guest");
  command->add_option("FILE", options->file,
                      "A CIB; -: standard input; default: this cluster's, by cibadmin");
  auto* dry = command->add_flag("--dry-run", options->dry_run,
                                "Show what would change and what would not; the default");
  command->add_flag("--apply", options->apply, "Change this cluster's CIB")->excludes(dry);
  command->add_flag("--print", options->print, "Print the whole changed CIB")->excludes("--apply");
  command->add_option("--drop", options->dropped,
                      "Leave out a parameter that Guest does not have; may be repeated")
      ->allow_extra_args(false);
  command->add_flag("--restart-guests", options->restart_guests,
                    "With --apply, outside of maintenance mode: Pacemaker restarts the guests");
  add_json_flag<ImportResult>(*command, options->as_json);
  command->callback([options, command, &socket, &exit_code] {
    const auto run = [&] { return import(*options, socket); };
    exit_code = options->apply ? audited(*command, run) : run();
  });
}

}  // namespace wardom::ctl
