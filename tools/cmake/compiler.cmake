# Language standard, warnings and sanitizers for every target.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} is GCC ${CMAKE_CXX_COMPILER_VERSION}, and Tallystick needs GCC 16 or newer. "
          "Install it as docs/install.md describes, and delete ${CMAKE_BINARY_DIR}.")
endif()
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the scan would preprocess each unit once more
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS ON)  # __int128
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(THREADS_PREFER_PTHREAD_FLAG ON)

# A compiler outside the system's folders can build programs that do not start. This one needs the runtime of GCC 16.
if(TALLY_PROGRAMS AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CROSSCOMPILING)
  include(CheckSourceRuns)
  check_source_runs(CXX "#include <atomic>\nint main() { std::atomic<long>(1).wait(0); }" TALLY_FINDS_RUNTIME)
  if(NOT TALLY_FINDS_RUNTIME)
    unset(TALLY_FINDS_RUNTIME CACHE)
    message(FATAL_ERROR "Programs from ${CMAKE_CXX_COMPILER} do not start, probably because they load an older libstdc++.so.6. "
            "List the folder of the compiler's own in /etc/ld.so.conf.d/00-gcc.conf, and run `sudo ldconfig`.")
  endif()
endif()

# Assertions stay on in every build; results must not depend on fused multiply-add or on the build type.
string(REPLACE "-DNDEBUG" "" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
string(REPLACE "-O3" "-O2" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
add_compile_options(-Wall -Wextra -ffp-contract=off -fno-fast-math)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ reports these inside inlined standard and Boost code.
  add_compile_options(-Wno-maybe-uninitialized -Wno-stringop-overflow -Wno-array-bounds -Wno-restrict -Wno-stringop-overread)
  # Collect the compiler's garbage only above 1 GB instead of 128 MB. That saves about 7 % of its time.
  add_compile_options(--param=ggc-min-heapsize=1048576)
endif()
if(NOT CMAKE_UNITY_BUILD)
  add_compile_options(-Wshadow)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # the full warnings would confuse the names of one source with those of another
  add_compile_options(-Wshadow=local -Wno-subobject-linkage)
endif()
# g++ copies 128-bit amounts through vector registers, which stalls after two 64-bit stores, and clears structs with the slow
# `rep stos`. These options save about a tenth of the engine's time. clang-tidy rejects them, and it reads no unity build.
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_compile_options(-fno-tree-slp-vectorize -mno-stv -mstringop-strategy=libcall)
  # g++ implies these at -O2, and uses a header that was precompiled at -O2 only if a less optimized unit has them too.
  set(options_below_o2 -munroll-only-small-loops -mvzeroupper)
endif()
# g++ sometimes splits an empty cold part off a function. mold 1.10 may then use that part's unwind entry for the next function, and an
# exception that passes there ends the test program.
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-fno-reorder-blocks-and-partition)
endif()
if(TALLY_WERROR AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 17)
  add_compile_options(-Werror)
endif()
if(TALLY_SANITIZE STREQUAL "address")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
  add_link_options($<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>)  # avoids ten million relocations at each start
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")  # if both runtimes are shared libraries, one of them writes no report file
    add_link_options(-static-libasan -static-libubsan)
  endif()
elseif(TALLY_SANITIZE STREQUAL "thread")
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()
# These are matters of style.
set(clang_warning_options -Wno-missing-braces -Wno-overloaded-shift-op-parentheses)

# clang must use the standard library of our g++. By itself, it would take that of Debian's older one.
set(gxx g++)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set(gxx ${CMAKE_CXX_COMPILER})
endif()
execute_process(COMMAND ${gxx} -print-libgcc-file-name OUTPUT_VARIABLE libgcc OUTPUT_STRIP_TRAILING_WHITESPACE)
if(libgcc)
  file(REAL_PATH ${libgcc} libgcc)
  cmake_path(GET libgcc PARENT_PATH gcc_install_dir)
  set(clang_library_option --gcc-install-dir=${gcc_install_dir})
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(${clang_library_option})
  add_link_options(${clang_library_option})
endif()
if(TALLY_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_definitions(__SANITIZE_$<UPPER_CASE:${TALLY_SANITIZE}>__)  # tests check this macro, which g++ defines itself
  add_compile_options(${clang_warning_options})
endif()
# The instrumentation that tools/fuzz needs for libFuzzer. It requires clang.
if(TALLY_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all)
  add_link_options(-fsanitize=address,undefined)
endif()
