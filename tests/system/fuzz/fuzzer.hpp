// The entry points that libFuzzer calls, for the reader that TALLY_READER names.
#pragma once

#include <cstddef>
#include <cstdint>

// Writes the reader's samples into the first directory on the command line.
extern "C" int LLVMFuzzerInitialize(int* count, char*** arguments);
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size);
