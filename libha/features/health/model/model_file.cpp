#include "libha/features/health/model/model_file.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "libha/base/input/text.hpp"
#include "libha/core/base/check.hpp"
#include "libha/core/base/digest.hpp"
#include "libha/core/base/number.hpp"

namespace wardom::health_model {
namespace {

constexpr std::string_view kMagic = "wardom-disk-model ";
constexpr unsigned kVersion = 1;
constexpr std::string_view kChecksumKey = "checksum ";
constexpr double kLargestScore = 1000;  // of a leaf, and of the calibration's two numbers
constexpr const char* kRestore = "; copy it again, or make a new one with `wardom-predict train`";
constexpr const char* kUpgrade = "; upgrade Wardom, or train the model with this release";

template <class Number>
std::string shortest(Number number) {
  std::array<char, 32> text{};
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), number).ptr};
}

template <class Number>
std::optional<Number> number_in(std::string_view text) {
  const auto number = number_from<Number>(text);
  return number && std::isfinite(*number) ? number : std::nullopt;
}

// Takes what stands before the first `separator` off `text`, with the separator.
std::string_view take(std::string_view& text, char separator) {
  const auto taken = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(taken.size() + 1, text.size()));
  return taken;
}

std::string checksum_line(std::string_view text) {
  Digest digest;
  for (const char c : text) digest.byte(static_cast<unsigned char>(c));
  return std::string(kChecksumKey) + std::to_string(digest.value()) + "\n";
}

// input::printable() shortens, so it gets word by word.
std::string note_text(std::string_view note) {
  std::string text;
  while (!note.empty()) {
    const std::string word = input::printable(take(note, ' '));
    if (text.size() + 1 + word.size() > kMaxModelNoteBytes) break;
    text.append(text.empty() ? "" : " ").append(word);
  }
  return text;
}

// Breadth first, so that the order says whose child a node is.
std::string tree_line(const core::DiskModel& model, std::uint32_t root,
                      const std::vector<std::uint16_t>& features) {
  std::string line = "tree";
  std::vector<std::uint32_t> order{root};
  for (std::size_t i = 0; i < order.size(); ++i) {
    const core::DiskNode& node = model.nodes[order[i]];
    line += ' ';
    if (node.children != 0) {
      line += std::to_string(std::ranges::lower_bound(features, node.feature) - features.begin());
      line += node.missing_is_below ? "?<" : "<";
      order.push_back(node.children);
      order.push_back(node.children + 1);
    }
    line += shortest(node.value);
  }
  return line + "\n";
}

class ModelParser {
 public:
  // `body`: the lines between the first and the checksum.
  Result<ModelFile> parse(std::string_view body) {
    for (unsigned number = 2; !body.empty(); ++number) {
      auto line = take(body, '\n');
      const auto key = take(line, ' ');
      if (key == "feature" && !add_feature(line))
        return failure("uses the feature \"" + input::printable(line) +
                       "\", which this release does not know" + kUpgrade);
      if (key != "feature" && !add(key, line))
        return failure("is damaged: line " + std::to_string(number) + " is no valid \"" +
                       input::printable(key) + "\" line" + kRestore);
    }
    if (!calibrated_ || file_.model.roots.empty())
      return failure(std::string("is damaged: it has no ") +
                     (calibrated_ ? "tree" : "calibration") + kRestore);
    return std::move(file_);
  }

 private:
  bool add(std::string_view key, std::string_view rest) {
    if (key == "tree") return add_tree(rest);
    if (key == "calibration") return add_calibration(rest);
    if (key == "fitted") return add_fitted(rest);
    if (key != "credit" && key != "made") return false;
    (key == "credit" ? file_.credit : file_.made) = note_text(rest);
    return true;
  }

  bool add_feature(std::string_view name) {
    for (std::uint16_t feature = 0; feature < core::kDiskFeatureCount; ++feature) {
      if (core::disk_feature_name(feature) != name) continue;
      features_.push_back(feature);
      return true;
    }
    return false;
  }

  bool add_fitted(std::string_view rest) {
    const auto percent = number_in<unsigned>(take(rest, ' '));
    if (!percent || *percent >= 100) return false;
    auto& fitted = file_.fitted.emplace_back(FittedDrives{*percent});
    while (!rest.empty()) {
      const auto mark = number_in<std::uint64_t>(take(rest, ' '));
      if (!mark) return false;
      fitted.marks.push_back(*mark);
    }
    return true;
  }

  bool add_calibration(std::string_view rest) {
    const auto offset = number_in<double>(take(rest, ' '));
    const auto slope = number_in<double>(rest);
    if (!offset || !slope || std::abs(*offset) > kLargestScore || *slope <= 0 ||
        *slope > kLargestScore)
      return false;
    file_.model.offset = *offset;
    file_.model.slope = *slope;
    return !std::exchange(calibrated_, true);
  }

  std::optional<core::DiskNode> split_in(std::string_view word, std::size_t children) const {
    auto name = take(word, '<');
    const bool missing_is_below = name.ends_with('?');
    name.remove_suffix(missing_is_below ? 1 : 0);
    const auto feature = number_in<unsigned>(name);
    const auto threshold = number_in<float>(word);
    if (!feature || *feature >= features_.size() || !threshold) return std::nullopt;
    return core::DiskNode{*threshold, static_cast<std::uint32_t>(children), features_[*feature],
                          missing_is_below};
  }

  bool add_tree(std::string_view rest) {
    auto& nodes = file_.model.nodes;
    file_.model.roots.push_back(static_cast<std::uint32_t>(nodes.size()));
    for (std::size_t end = nodes.size() + 1; nodes.size() < end;) {
      const auto word = take(rest, ' ');
      if (const auto leaf = number_in<float>(word); leaf && std::abs(*leaf) <= kLargestScore) {
        nodes.push_back({*leaf});
      } else if (const auto split = split_in(word, end)) {
        nodes.push_back(*split);
        end += 2;
      } else {
        return false;
      }
    }
    return rest.empty() && file_.model.roots.size() <= kMaxModelTrees;
  }

  ModelFile file_;
  std::vector<std::uint16_t> features_;  // ours, by the file's numbers
  bool calibrated_{false};
};

}  // namespace

std::string with_checksum(std::string text) { return std::move(text += checksum_line(text)); }

std::string model_text(const ModelFile& file) {
  std::vector<std::uint16_t> features;
  for (const auto& node : file.model.nodes)
    if (node.children != 0) features.push_back(node.feature);
  std::ranges::sort(features);
  features.erase(std::unique(features.begin(), features.end()), features.end());

  std::string text = std::string(kMagic) + std::to_string(kVersion) + "\n";
  text += "credit " + note_text(file.credit) + "\nmade " + note_text(file.made) + "\n";
  for (const auto& fitted : file.fitted) {
    text += "fitted " + std::to_string(fitted.held_out_percent);
    for (const auto mark : fitted.marks) text += " " + std::to_string(mark);
    text += '\n';
  }
  text += "calibration " + shortest(file.model.offset) + " " + shortest(file.model.slope) + "\n";
  for (const auto feature : features) text += "feature " + core::disk_feature_name(feature) + "\n";
  for (const auto root : file.model.roots) text += tree_line(file.model, root, features);
  return with_checksum(std::move(text));
}

Result<ModelFile> parse_model(std::string_view text) {
  if (text.empty()) return failure(std::string("is empty") + kRestore);
  std::string_view body = text;
  const auto first = take(body, '\n');
  if (!first.starts_with(kMagic))
    return failure("is no disk model of Wardom; give a file that `wardom-predict train` wrote");
  if (first.ends_with('\r'))
    return failure("is damaged: its line ends were changed to CR LF; copy it again, as binary");
  const auto version = number_in<unsigned>(first.substr(kMagic.size()));
  if (version > kVersion)
    return failure("has format " + std::to_string(*version) + ", and this release reads format " +
                   std::to_string(kVersion) + kUpgrade);
  if (version != kVersion) return failure(std::string("is damaged in line 1") + kRestore);
  const auto last = text.rfind("\n" + std::string(kChecksumKey));
  if (last == std::string_view::npos)
    return failure(std::string("is cut short: it has no checksum") + kRestore);
  if (text.substr(last + 1) != checksum_line(text.substr(0, last + 1)))
    return failure(std::string("is damaged: its checksum does not match") + kRestore);
  return ModelParser{}.parse(body.substr(0, last - first.size()));
}

Result<ModelFile> read_model(const std::filesystem::path& path) {
  const std::string name = "the model " + input::printable(path.string()) + " ";
  std::error_code error;
  // A pipe would block.
  if (!std::filesystem::is_regular_file(path, error))
    return failure(name + "cannot be read: " + (error ? error.message() : "it is no regular file") +
                   "; check the path");
  std::ifstream stream(path, std::ios::binary);
  if (!stream)
    return failure(name + "cannot be read: " + std::strerror(errno) + "; check its permissions");
  const auto bytes = input::read_bytes(stream, kMaxModelBytes);
  if (!bytes) return failure(name + "cannot be read: " + bytes.error().message + kRestore);
  auto file = parse_model(bytes.value());
  if (!file) return failure(name + file.error().message);
  return file;
}

const ModelFile& shipped_model() {
  static const ModelFile kShipped = [] {
    auto file = parse_model(shipped_model_text());
    WARDOM_CHECK(file.has_value());
    return std::move(file).value();
  }();
  return kShipped;
}

}  // namespace wardom::health_model
