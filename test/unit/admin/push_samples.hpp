// Configurations for the tests of `config push`.
#pragma once

#include <catch2/catch.hpp>
#include <string>

#include "libha/config/config.hpp"

namespace wardom::push::samples {

// Hosts n1, n2, … in domains of `per_domain`, after the tables in `more`.
inline std::string site_text(const std::string& more = "", unsigned hosts = 3,
                             unsigned per_domain = 3) {
  std::string text = "[cluster]\nname = \"site\"\n[volume]\npath = \"/dev/state\"\n" + more;
  for (unsigned at = 0; at < hosts; ++at) {
    const auto id = std::to_string(at + 1);
    const auto domain = std::to_string(at / per_domain + 1);
    const auto tail = domain + "." + std::to_string(at % per_domain + 1);
    if (at % per_domain == 0)
      text.append("[[domain]]\nname = \"d").append(domain).append("\"\nid = " + domain + "\n");
    text.append("[[host]]\nname = \"n" + id + "\"\n")
        .append("id = " + id + "\n")
        .append("domain = \"d" + domain + "\"\n")
        .append("mgmt = \"10.1." + tail + "\"\n")
        .append("storage = \"10.2." + tail + "\"\n");
  }
  return text;
}

inline Config site(const std::string& more = "", unsigned hosts = 3, unsigned per_domain = 3) {
  auto config = parse_config(site_text(more, hosts, per_domain), "sample");
  if (!config) FAIL(config.error().message);
  return std::move(config).value();
}

}  // namespace wardom::push::samples
