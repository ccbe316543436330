// Percent-encoding for URL paths and queries. Letters, digits and -_. are kept, and every other byte becomes %XX.
#pragma once

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <string>
#include <string_view>

namespace tally::binance {

inline std::string percent_encoded(std::string_view text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars - '~');
}

}  // namespace tally::binance
