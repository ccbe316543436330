// Boost's integers of any width. Include this instead of Boost's header.
#pragma once

// Boost 1.81 would specialize std::numeric_limits<__float128>, which the standard library already does.
#define BOOST_CSTDFLOAT_NO_LIBQUADMATH_SUPPORT
#include <boost/multiprecision/cpp_int.hpp>
