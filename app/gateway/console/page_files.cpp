#include "app/gateway/console/page_files.hpp"

#include TALLY_PAGE_STAMP

// The output files of app/console/build.sh, embedded in this object unchanged.
#define TALLY_PAGE_FILE(name, file)                                                                             \
  __asm__(".section .rodata\n.global tally_page_" #name "\n.global tally_page_" #name "_end\ntally_page_" #name \
          ":\n.incbin \"" TALLY_PAGE_DIR "/" file "\"\ntally_page_" #name "_end:\n.byte 0\n.text\n");           \
  extern "C" const char tally_page_##name[], tally_page_##name##_end[];

TALLY_PAGE_FILE(html, "index.html")
TALLY_PAGE_FILE(script, "page.js")
TALLY_PAGE_FILE(style, "page.css")

namespace tally {
namespace {

// The Content-Security-Policy. It allows no external resources and no inline scripts or styles.
constexpr const char* policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; "
    "form-action 'none'; frame-ancestors 'none'";

HttpAnswer file(const char* type, const char* begin, const char* end) {
  return {200,
          type,
          std::string(begin, end),
          {{"Content-Security-Policy", policy}, {"Referrer-Policy", "no-referrer"}, {"Cache-Control", "no-cache"}}};
}

}  // namespace

std::optional<HttpAnswer> page_file(const std::string& path) {
  if (path == "/" || path == "/index.html") return file("text/html; charset=utf-8", tally_page_html, tally_page_html_end);
  if (path == "/page.js") return file("text/javascript; charset=utf-8", tally_page_script, tally_page_script_end);
  if (path == "/page.css") return file("text/css; charset=utf-8", tally_page_style, tally_page_style_end);
  return std::nullopt;
}

}  // namespace tally
