#include "agents/predict/table_input.hpp"

#include <lzma.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <iostream>
#include <memory>
#include <string_view>
#include <utility>

#include "libha/base/input/text.hpp"

namespace wardom::predict {
namespace {

constexpr std::string_view kXzMagic{"\xfd\x37zXZ\0", 6};

Result<std::string> unpacked_xz(const std::string& packed) {
  lzma_stream stream = LZMA_STREAM_INIT;
  const std::unique_ptr<lzma_stream, void (*)(lzma_stream*)> end(&stream, lzma_end);
  lzma_ret status = lzma_stream_decoder(&stream, kMaxTableBytes, LZMA_CONCATENATED);
  stream.next_in = reinterpret_cast<const std::uint8_t*>(packed.data());
  stream.avail_in = packed.size();
  std::string text;
  for (std::array<char, 65536> block{}; status == LZMA_OK;) {
    stream.next_out = reinterpret_cast<std::uint8_t*>(block.data());
    stream.avail_out = block.size();
    status = lzma_code(&stream, LZMA_FINISH);
    if (stream.total_out > kMaxTableBytes)
      return failure("unpacks to more than " + std::to_string(kMaxTableBytes) +
                     " bytes, which is the limit; give fewer rows");
    text.append(block.data(), block.size() - stream.avail_out);
  }
  if (status != LZMA_STREAM_END)
    return failure("is an xz file that is damaged or cut short; check it with `xz --test`");
  return text;
}

Result<std::string> text_at(const std::string& path) {
  std::ifstream file;
  if (path != "-") file.open(path, std::ios::binary);
  if (!file) return failure(std::string(std::strerror(errno)) + "; check the path");
  auto bytes = input::read_bytes(path == "-" ? std::cin : file, kMaxTableBytes);
  if (bytes && bytes.value().starts_with(kXzMagic)) bytes = unpacked_xz(bytes.value());
  if (!bytes) return bytes;
  return input::decode_lines(std::move(bytes).value());
}

}  // namespace

Result<TableText> read_table_text(const std::string& path) {
  std::string name = path == "-" ? "standard input" : input::printable(path);
  auto text = text_at(path);
  if (!text) return failure(name + ": " + text.error().message);
  return TableText{std::move(name), std::move(text).value()};
}

}  // namespace wardom::predict
