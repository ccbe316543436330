#include "persistence/line_file.hpp"

#include <fcntl.h>
#include <zstd.h>

#include <stdexcept>
#include <string>

#include "persistence/open_file.hpp"

namespace tally {
namespace {

constexpr std::size_t buffer_size = 64 << 10;
constexpr const char* in_memory = "entries.jsonl.zst";  // for the messages

bool is_zstd(const std::filesystem::path& file) { return file.extension() == ".zst"; }

std::size_t must(std::size_t zstd_result, const std::filesystem::path& file) {
  if (ZSTD_isError(zstd_result)) throw std::runtime_error(file.string() + ": " + ZSTD_getErrorName(zstd_result));
  return zstd_result;
}

struct FreeContext {
  void operator()(ZSTD_CCtx* context) const { ZSTD_freeCCtx(context); }
  void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
};

}  // namespace

struct LineWriter::State {
  explicit State(const std::filesystem::path& its_path) : path(its_path), file(path, O_WRONLY | O_CREAT | O_APPEND) {
    if (is_zstd(path)) context.reset(ZSTD_createCCtx());
    if (context) must(ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1), path);
  }

  void flush(ZSTD_EndDirective how) {
    if (!context) {
      file.write(text);
    } else {
      std::string packed(ZSTD_CStreamOutSize(), '\0');
      ZSTD_inBuffer in{text.data(), text.size(), 0};
      for (bool more = true; more;) {
        ZSTD_outBuffer out{packed.data(), packed.size(), 0};
        const std::size_t left = must(ZSTD_compressStream2(context.get(), &out, &in, how), path);
        file.write({packed.data(), out.pos});
        more = how == ZSTD_e_end ? left > 0 : in.pos < in.size;
      }
    }
    text.clear();
  }

  std::filesystem::path path;
  OpenFile file;
  std::unique_ptr<ZSTD_CCtx, FreeContext> context;
  std::string text;
};

LineWriter::LineWriter(const std::filesystem::path& file) : state_(std::make_unique<State>(file)) {}
LineWriter::~LineWriter() = default;

void LineWriter::line(std::string_view text) {
  state_->text += text;
  state_->text += '\n';
  if (state_->text.size() >= buffer_size) state_->flush(ZSTD_e_continue);
}

void LineWriter::close() {
  state_->flush(ZSTD_e_end);
  state_->file.sync();
  state_->file = OpenFile();  // on a cloud drive, a file can be read only after it was closed
}

// `read` fills a buffer, and returns 0 at the end. `path` names the source and its format.
static void read_lines_from(const std::function<std::size_t(std::span<char>)>& read, const std::filesystem::path& path,
                            const std::function<void(std::string_view)>& visit) {
  const std::unique_ptr<ZSTD_DCtx, FreeContext> context(is_zstd(path) ? ZSTD_createDCtx() : nullptr);
  std::string raw(buffer_size, '\0');
  std::string unpacked(ZSTD_DStreamOutSize(), '\0');
  std::string rest;
  const auto take = [&](std::string_view text) {
    rest += text;
    std::size_t from = 0;
    for (std::size_t end; (end = rest.find('\n', from)) != std::string::npos; from = end + 1)
      visit(std::string_view(rest).substr(from, end - from));
    rest.erase(0, from);
  };
  std::size_t open_frame = 0;
  while (true) {
    const std::size_t size = read(raw);
    if (size == 0) break;
    if (!context) {
      take({raw.data(), size});
      continue;
    }
    ZSTD_inBuffer in{raw.data(), size, 0};
    for (bool more = true; more;) {
      ZSTD_outBuffer out{unpacked.data(), unpacked.size(), 0};
      open_frame = must(ZSTD_decompressStream(context.get(), &out, &in), path);
      take({unpacked.data(), out.pos});
      // A full buffer may leave more in the decoder, but not behind a frame's end: asked again, it speaks of the next frame.
      more = in.pos < in.size || (out.pos == out.size && open_frame != 0);
    }
  }
  if (open_frame != 0) throw std::runtime_error(path.string() + ": the file is truncated (incomplete zstd frame). Copy or "
      "export it again");
  if (!rest.empty()) throw std::runtime_error(path.string() + ": the file is truncated (incomplete last line). Copy or export "
      "it again");
}

void read_lines(const std::filesystem::path& path, const std::function<void(std::string_view)>& visit) {
  const OpenFile file(path, O_RDONLY);
  read_lines_from([&](std::span<char> to) { return file.read(to); }, path, visit);
}

std::string zstd_frame_of(std::string_view text) {
  const std::unique_ptr<ZSTD_CCtx, FreeContext> context(ZSTD_createCCtx());
  must(ZSTD_CCtx_setParameter(context.get(), ZSTD_c_checksumFlag, 1), in_memory);
  std::string frame(ZSTD_compressBound(text.size()), '\0');
  frame.resize(must(ZSTD_compress2(context.get(), frame.data(), frame.size(), text.data(), text.size()), in_memory));
  return frame;
}

void read_zstd_lines(std::string_view frames, const std::function<void(std::string_view)>& visit) {
  const auto read = [&](std::span<char> to) {
    const std::size_t size = frames.copy(to.data(), to.size());
    frames.remove_prefix(size);
    return size;
  };
  read_lines_from(read, in_memory, visit);
}

}  // namespace tally
