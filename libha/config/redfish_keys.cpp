#include "libha/config/redfish_keys.hpp"

#include <cctype>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace wardom {
namespace {

constexpr std::size_t kFingerprintDigits = 64;
constexpr std::size_t kMaxSystemNameBytes = 128;
constexpr std::size_t kMaxCaFileBytes = 1024 * 1024;

// As openssl and browsers show it: in either case, with colons, blanks or nothing in between.
// Empty: it is none.
std::string canonical_fingerprint(std::string_view text) {
  std::string canonical;
  std::size_t digits = 0;
  for (const char one : text.substr(text.rfind('=') + 1)) {
    const auto c = static_cast<unsigned char>(one);
    if (c == ':' || c == ' ') continue;
    if (std::isxdigit(c) == 0) return {};
    if (digits > 0 && digits % 2 == 0) canonical += ':';
    canonical += static_cast<char>(std::toupper(c));
    ++digits;
  }
  return digits == kFingerprintDigits ? canonical : std::string();
}

bool is_system_name(std::string_view text) {
  return !text.empty() && text.size() <= kMaxSystemNameBytes &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~' && c != '/'; });
}

void read_ca_file(toml_text::Section& section, const toml::node* node, BmcConfig& bmc) {
  if (node != nullptr) bmc.ca_file = "/";  // a wrong one is not reported as missing too
  section.path(node, "ca_file", bmc.ca_file);
}

}  // namespace

void read_redfish_defaults(toml_text::Section& section, BmcConfig& bmc) {
  read_ca_file(section, section.get("ca_file"), bmc);
}

void read_redfish_host_keys(toml_text::Section& section, BmcConfig& bmc) {
  const auto* ca_file = section.get("ca_file");
  const auto* fingerprint = section.get("fingerprint");
  const auto* system = section.get("system");
  if (bmc.protocol != BmcProtocol::redfish) {
    for (const auto& [node, key] :
         {std::pair{ca_file, "ca_file"}, std::pair{fingerprint, "fingerprint"},
          std::pair{system, "system"}})
      if (node != nullptr)
        section.report(*node, key, "is for Redfish; add protocol = \"redfish\", or remove it");
    return;
  }
  read_ca_file(section, ca_file, bmc);
  if (const auto text = section.text(fingerprint, "fingerprint")) {
    bmc.fingerprint = canonical_fingerprint(*text);
    if (bmc.fingerprint.empty()) {
      bmc.fingerprint = *text;  // reported here, and not as missing too
      section.report(*fingerprint, "fingerprint",
                     "is no SHA-256 fingerprint of 64 hex digits; give what `openssl x509 -noout "
                     "-fingerprint -sha256` prints of the BMC's certificate");
    } else if (ca_file != nullptr) {
      section.report(*fingerprint, "fingerprint", "stands beside `ca_file`; give one of the two");
    }
    bmc.ca_file.clear();
  }
  if (const auto text = section.text(system, "system")) {
    bmc.system = *text;
    if (!is_system_name(*text))
      section.report(
          *system, "system",
          "is " + toml_text::in_quotes(*text) +
              "; give the last segment of the system's path, such as \"1\", in at most " +
              std::to_string(kMaxSystemNameBytes) + " bytes");
  }
}

bool is_same_bmc_in_another_form(const BmcConfig& a, const BmcConfig& b) {
  if (a.address != b.address) return false;
  // No name stands for the only system.
  if (a.protocol == b.protocol) return a.port == b.port && a.system.empty() != b.system.empty();
  const auto is_plain = [](const BmcConfig& bmc) {
    const bool redfish = bmc.protocol == BmcProtocol::redfish;
    return bmc.system.empty() && bmc.port == (redfish ? kDefaultRedfishPort : kDefaultBmcPort);
  };
  return is_plain(a) && is_plain(b);
}

Result<void> check_ca_file(const BmcConfig& bmc) {
  if (bmc.protocol != BmcProtocol::redfish || bmc.ca_file.empty()) return success();
  const auto fault = [&](const std::string& what) {
    return with_remedy(bmc.ca_file.string() + ": " + what,
                       "put the PEM certificate of the issuer of the BMC's certificate there");
  };
  std::error_code error;
  if (!std::filesystem::is_regular_file(bmc.ca_file, error))
    return fault(error ? error.message() : "is not a regular file");
  std::ifstream file(bmc.ca_file, std::ios::binary);
  if (!file) return fault(std::strerror(errno));
  std::string text(kMaxCaFileBytes, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (!text.contains("CERTIFICATE-----")) return fault("holds no PEM certificate");
  return success();
}

}  // namespace wardom
