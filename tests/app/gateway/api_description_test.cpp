#include "app/gateway/api/api_description.hpp"

#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"

using namespace tally;

TEST_CASE("The API's page and the types of the console are what the server answers by today") {
  INFO("write them anew with tools/regenerate");
  CHECK(content_of(TALLY_SOURCE_DIR "/docs/reference/api.md") == markdown_of_api());
  CHECK(content_of(TALLY_SOURCE_DIR "/app/console/src/api.ts") == typescript_of_api());
}
