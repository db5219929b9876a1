#include "ocf/guest_note.hpp"

#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <sstream>

#include "libha/base/proc/replace_file.hpp"

namespace wardom::ocf {
namespace {

constexpr const char* kAgent = "guest";
constexpr const char* kUnknown = "-";

}  // namespace

bool has_note(const Call& call) {
  return ::access(note_path(call, kAgent).c_str(), F_OK) == 0 || errno != ENOENT;
}

// "UUID PID START-TIME =GUEST".
std::optional<GuestNote> read_note(const Call& call, const std::optional<std::string>& guest) {
  const auto text = read_file(note_path(call, kAgent), 4096);
  if (!text) return std::nullopt;
  GuestNote note;
  std::istringstream fields(*text);
  if (!(fields >> note.uuid >> note.process.pid >> note.process.start_time) ||
      !std::getline(fields >> std::ws, note.guest) || !note.guest.starts_with('='))
    return std::nullopt;
  note.guest.erase(0, 1);
  if (guest && note.guest != *guest) return std::nullopt;
  if (note.uuid == kUnknown) note.uuid.clear();
  return note;
}

bool is_noted_by_another(const Call& call, const std::string& uuid, const std::string& name) {
  const auto prefix = note_prefix(kAgent);
  std::error_code error;
  for (std::filesystem::directory_iterator file(note_directory(), error), end;
       !error && file != end; file.increment(error)) {
    const auto file_name = file->path().filename().string();
    if (!file_name.starts_with(prefix) || file_name.ends_with(".new")) continue;
    Call other = call;
    other.instance = file_name.substr(prefix.size());
    const auto note = read_note(other, std::nullopt);
    if (!note || note_path(other, kAgent) == note_path(call, kAgent)) continue;
    if ((!uuid.empty() && note->uuid == uuid) || (!name.empty() && note->guest == name))
      return true;
  }
  return false;
}

Result<void> write_note(const Call& call, const GuestNote& note) {
  std::error_code ignored;  // what is not there then is told by the write
  std::filesystem::create_directories(note_directory(), ignored);
  return proc::replace_file(note_path(call, kAgent),
                            (note.uuid.empty() ? kUnknown : note.uuid) + " " +
                                std::to_string(note.process.pid) + " " +
                                std::to_string(note.process.start_time) + " =" + note.guest +
                                "\n");
}

void remove_note(const Call& call) { ::unlink(note_path(call, kAgent).c_str()); }

}  // namespace wardom::ocf
