#include "libha/features/guests/disks/disk_list.hpp"

#include <charconv>
#include <sstream>

#include "libha/features/guests/disks/disk_keys.hpp"

namespace wardom::guestdisks {
namespace {

constexpr std::string_view kAccessLetters = "rwsv";
constexpr std::size_t kFirstKeyField = 5;

void append_field(std::string& line, std::string_view field) {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  line += '\t';
  for (const char c : field) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= ' ' && c != '%')
      line += c;
    else
      line += {'%', kHex[byte / 16U], kHex[byte % 16U]};
  }
}

std::vector<std::string> fields_of(std::string_view line) {
  std::vector<std::string> fields(1);
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line[at] == '\t') {
      fields.emplace_back();
    } else if (line[at] == '%' && at + 2 < line.size()) {
      unsigned byte = 0;
      std::from_chars(&line[at + 1], &line[at + 2] + 1, byte, 16);
      fields.back() += static_cast<char>(byte);
      at += 2;
    } else {
      fields.back() += line[at];
    }
  }
  return fields;
}

}  // namespace

std::string encode_disk_list(std::span<const GuestDisks> guests) {
  std::string text = std::string(kDiskListLine) + "\n";
  for (const auto& guest : guests)
    for (auto disk : guest.disks) {
      forget_numbers(disk);
      text += to_uuid(guest.guest);
      append_field(text, guest.name);
      append_field(text, kAccessLetters.substr(static_cast<std::size_t>(disk.access), 1));
      append_field(text, disk.qcow2 ? "qcow2" : "-");
      append_field(text, disk.source);
      for (const auto& key : disk.keys) append_field(text, key);
      text += '\n';
    }
  return text;
}

std::optional<std::vector<GuestDisks>> decode_disk_list(const std::string& text) {
  std::vector<GuestDisks> guests;
  std::istringstream lines(text);
  std::string line;
  if (std::getline(lines, line) && line != kDiskListLine) return std::nullopt;
  while (std::getline(lines, line)) {
    const auto fields = fields_of(line);
    if (fields.size() <= kFirstKeyField || fields[2].size() != 1) return std::nullopt;
    const auto uuid = parse_bits(fields[0]);
    const auto access = kAccessLetters.find(fields[2]);
    if (!uuid || access == std::string_view::npos) return std::nullopt;
    if (guests.empty() || guests.back().guest != GuestId{*uuid})
      guests.push_back({GuestId{*uuid}, fields[1], {}});
    guests.back().disks.push_back({fields[4],
                                   static_cast<Access>(access),
                                   fields[3] == "qcow2",
                                   {fields.begin() + kFirstKeyField, fields.end()}});
    forget_numbers(guests.back().disks.back());  // 0.2 stored them
  }
  return guests;
}

std::string encode_clusters(const Clusters& clusters) {
  std::string text;
  for (const auto& [route, fsid] : clusters) {
    text += fsid;
    append_field(text, route);
    text += '\n';
  }
  return text;
}

Clusters decode_clusters(const std::string& text) {
  Clusters clusters;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line) && !lines.eof();)
    if (const auto fields = fields_of(line); fields.size() == 2 && parse_bits(fields[0]))
      clusters[fields[1]] = fields[0];
  return clusters;
}

}  // namespace wardom::guestdisks
