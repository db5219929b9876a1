// Reads [[power_device]], [[confirmed_outlets]] and the hosts' `outlets` of wardom.toml.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libha/config/section.hpp"

namespace wardom {

class OutletReader {
 public:
  explicit OutletReader(std::vector<PowerDevice>& devices) : devices_(devices) {}

  // Before the hosts.
  void read_tables(toml_text::Section& top, toml_text::Problems& problems);
  // After the host's name and id.
  void read_host(toml_text::Section& section, HostConfig& host);

 private:
  void read_device(toml_text::Section& section);
  void read_set(toml_text::Section& section, const toml::array& list, HostConfig& host);
  std::optional<Outlet> read_outlet(toml_text::Section& section, const toml::node& node,
                                    const HostConfig& host);

  std::vector<PowerDevice>& devices_;
  std::map<std::string, std::size_t> by_name_;
  std::set<std::string> confirmed_;
  std::map<std::string, std::string> users_;  // of each outlet, under whichever device's name
  toml_text::Once names_{"name"};
};

}  // namespace wardom
