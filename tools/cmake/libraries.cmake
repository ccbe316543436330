# The libraries as other projects use them: by find_package(tallystick) from an installation, or by FetchContent or add_subdirectory
# from the sources. docs/library.md shows both.
include(CMakePackageConfigHelpers)

foreach(part messages calendar market strategy entities actors atomic_file consensus persistence venues files fix fix_engine
             live session cluster node)
  if(NOT TARGET tally_${part})
    continue()
  endif()
  add_library(tallystick::${part} ALIAS tally_${part})
  set_target_properties(tally_${part} PROPERTIES EXPORT_NAME ${part})
  if(NOT part STREQUAL "fix_engine")  # C++14
    target_compile_features(tally_${part} PUBLIC cxx_std_23)
  endif()
  if(PROJECT_IS_TOP_LEVEL)
    target_include_directories(tally_${part} INTERFACE $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/tallystick>)
  else()
    target_include_directories(tally_${part} INTERFACE ${include_roots})
  endif()
  list(APPEND offered tally_${part})
endforeach()

if(NOT PROJECT_IS_TOP_LEVEL)  # the other project builds only the parts that it links, and installs nothing of ours
  set_property(DIRECTORY ${PROJECT_SOURCE_DIR} PROPERTY EXCLUDE_FROM_ALL TRUE)
  return()
endif()

set(described ${CMAKE_INSTALL_LIBDIR}/cmake/tallystick)
install(TARGETS ${offered} EXPORT tallystick ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR} COMPONENT library)
install(EXPORT tallystick NAMESPACE tallystick:: DESTINATION ${described} FILE tallystick-targets.cmake COMPONENT library)
install(DIRECTORY messages persistence actors lib/ node
        DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/tallystick COMPONENT library FILES_MATCHING PATTERN "*.hpp" PATTERN "*.def")
configure_package_config_file(tools/cmake/tallystick-config.cmake.in generated/tallystick-config.cmake INSTALL_DESTINATION ${described})
write_basic_package_version_file(generated/tallystick-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/generated/tallystick-config.cmake
              ${CMAKE_CURRENT_BINARY_DIR}/generated/tallystick-config-version.cmake DESTINATION ${described} COMPONENT library)
