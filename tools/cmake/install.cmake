# Installation rules for the programs and their data. Install with `cmake --install build/release --component programs`, or build
# a Debian package with `cpack`. docs/install.md has the instructions for users.
set(shared ${CMAKE_INSTALL_DATADIR}/tallystick)
install(TARGETS tally tallyd RUNTIME COMPONENT programs)
# The programs need a newer C++ runtime than Debian 12 and 13 have. With their own copy, they run on a machine without the compiler.
foreach(library libstdc++.so.6 libgcc_s.so.1)
  execute_process(COMMAND ${gxx} -print-file-name=${library} OUTPUT_VARIABLE file OUTPUT_STRIP_TRAILING_WHITESPACE)
  file(REAL_PATH ${file} file)
  install(FILES ${file} DESTINATION lib/tallystick RENAME ${library} COMPONENT programs)
  install(CODE "execute_process(COMMAND ${CMAKE_STRIP} \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/lib/tallystick/${library}\"
                                COMMAND_ERROR_IS_FATAL ANY)" COMPONENT programs)
endforeach()
# The build folder gets the same path. Otherwise CMake would pad its path with empty entries, which mean the current directory.
set_target_properties(tally tallyd PROPERTIES INSTALL_RPATH $ORIGIN/../lib/tallystick INSTALL_RPATH_USE_LINK_PATH ON
                      BUILD_WITH_INSTALL_RPATH ON)
install(DIRECTORY cfg DESTINATION ${shared} COMPONENT programs PATTERN tallyd.service EXCLUDE PATTERN tallystick_test.yml EXCLUDE
        PATTERN __pycache__ EXCLUDE)
install(DIRECTORY python/tallystick DESTINATION ${shared}/python COMPONENT programs PATTERN __pycache__ EXCLUDE)
# Strategy programs find the Python package beside the programs, also in the build folder.
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/python ${CMAKE_BINARY_DIR}/python SYMBOLIC)
# `tally broker install` builds the adapters from these sources.
install(DIRECTORY adapters DESTINATION ${shared} USE_SOURCE_PERMISSIONS COMPONENT programs PATTERN node_modules EXCLUDE
        PATTERN dist EXCLUDE PATTERN test EXCLUDE PATTERN build.sh EXCLUDE PATTERN lint.sh EXCLUDE)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/adapters ${CMAKE_BINARY_DIR}/adapter-sources SYMBOLIC)
install(FILES README.md CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT programs)
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT programs)

# The owner has not chosen a licence yet. If a LICENSE file is added, it is installed under Debian's name for it.
if(EXISTS ${PROJECT_SOURCE_DIR}/LICENSE)
  install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT programs RENAME copyright)
  set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
endif()

# The systemd service, with its own user and data directory.
install(FILES cfg/tallyd.service DESTINATION lib/systemd/system COMPONENT programs)
install(FILES tools/cmake/service/sysusers.conf DESTINATION lib/sysusers.d COMPONENT programs RENAME tallystick.conf)
install(FILES tools/cmake/service/tmpfiles.conf DESTINATION lib/tmpfiles.d COMPONENT programs RENAME tallystick.conf)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME tallystick)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "trading platform for many investors in one brokerage account")
set(CPACK_PACKAGE_DESCRIPTION "Strategies send long, short or flat signals. Each investor's subscription
sizes its own position. Orders are netted and checked against risk limits,
and every fill is allocated back exactly. Each step is recorded in a
replicated journal. Backtests run on the same engine.")
set(CPACK_PACKAGE_CONTACT "Tallystick maintainers <maintainers@tallystick.invalid>" CACHE STRING
    "The package's maintainer. The default address is a placeholder.")
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_CMAKE_PROJECTS "${CMAKE_BINARY_DIR};tallystick;programs;/")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION misc)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "adduser, tzdata, ca-certificates")
# For rehearsals and Python strategies, and alerts.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "python3, curl, apprise")
# The first is for models. nodejs has no version, so that `apt autoremove` keeps the one on which an earlier release's adapter runs.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "libxgboost0, nodejs")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/tools/cmake/service/postinst ${PROJECT_SOURCE_DIR}/tools/cmake/service/prerm
                                       ${PROJECT_SOURCE_DIR}/tools/cmake/service/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_LIST_DIR}/check_package.cmake)
include(CPack)

configure_file(tools/cmake/install_generated.cmake.in generated/install_generated.cmake @ONLY)
install(CODE "set(tally_executables \"$<TARGET_FILE:tally>\" \"$<TARGET_FILE:tallyd>\")" COMPONENT programs)
install(SCRIPT ${CMAKE_CURRENT_BINARY_DIR}/generated/install_generated.cmake COMPONENT programs)
