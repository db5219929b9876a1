// A folder whose parts count as mounts of several kinds, by a mount table of the test's own.
#pragma once

#include <unistd.h>

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "libha/features/guests/needs/inspection.hpp"
#include "test/unit/adapters/guestxml_samples.hpp"

namespace needs_test {

using Words = std::vector<std::string>;

inline bool has(const Words& words, const std::string& word) {
  return std::ranges::count(words, word) != 0;
}

inline Words ids(const std::vector<wardom::needs::Finding>& findings) {
  Words all;
  for (const auto& one : findings) all.push_back(one.id);
  return all;
}

inline std::string disk(const std::string& path, const std::string& more = "") {
  return "<disk type='file'><driver type='qcow2'/><source file='" + path + "'/>" + more +
         "<target dev='vda'/></disk>";
}

// The start of a qcow2 image of version 2 with that backing file.
inline std::string overlay_of(const std::string& backing) {
  constexpr char kNameAt = 80;
  std::string header(kNameAt, '\0');
  header.replace(0, 4, "QFI\xfb");
  header[7] = 2;
  header[15] = kNameAt;
  header[19] = static_cast<char>(backing.size());
  return header + backing;
}

struct Storage {
  Storage() {
    std::filesystem::create_directories(nfs);
    std::filesystem::create_directories(local);
    site.mountinfo = root + "/mountinfo";
    site.exports = root + "/etab";
    site.pool_files = root + "/pools";
    site.libvirt_uri = "test:///default";
    mount("nfs4", "rw,vers=4.2,local_lock=none");
  }
  ~Storage() { std::filesystem::remove_all(root); }
  Storage(const Storage&) = delete;
  Storage& operator=(const Storage&) = delete;

  static void write(const std::string& path, const std::string& text = "") {
    std::filesystem::create_directories(std::filesystem::path(path).parent_path());
    std::ofstream(path) << text;
  }
  // What is mounted at `nfs`, and at each of `also`.
  void mount(const std::string& type, const std::string& options = "rw", Words also = {}) const {
    std::string table = "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n";
    also.push_back(nfs);
    int id = 30;
    for (const auto& point : also)
      table.append(std::to_string(++id) + " 20 0:50 / ")
          .append(point + " rw shared:7 - ")
          .append(type + " filer:/vms ")
          .append(options + "\n");
    write(site.mountinfo, table);
  }
  void unmount() const { write(site.mountinfo, "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n"); }

  wardom::needs::Report inspect(const wardom::needs::Subject& subject) const {
    auto report = wardom::needs::inspect(site, subject);
    REQUIRE(report.has_value());
    return report.value();
  }
  Words refused(const std::string& devices) const {
    return ids(inspect({samples::guest(devices)}).refusals);
  }

  const std::string root =
      std::filesystem::canonical(std::filesystem::temp_directory_path()).native() +
      "/wardom-needs-" + std::to_string(::getpid());
  const std::string nfs = root + "/nfs";
  const std::string local = root + "/local";
  wardom::needs::Site site;
};

}  // namespace needs_test
