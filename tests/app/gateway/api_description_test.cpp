#include "app/gateway/api/api_description.hpp"

#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"

using namespace tally;

TEST_CASE("The API reference and the console's TypeScript types are up to date") {
  INFO("write them anew with tools/regenerate");
  CHECK(content_of(TALLY_SOURCE_DIR "/docs/reference/api.md") == markdown_of_api());
  CHECK(content_of(TALLY_SOURCE_DIR "/app/console/src/api.ts") == typescript_of_api());
}
