# Where the programs and what they need go: cmake --install build/release --component programs, or as a package for Debian: cpack.
# docs/install.md says the same for people.
set(shared ${CMAKE_INSTALL_DATADIR}/tallystick)
install(TARGETS tally tallyd RUNTIME COMPONENT programs)
install(DIRECTORY cfg DESTINATION ${shared} COMPONENT programs PATTERN tallyd.service EXCLUDE PATTERN tallystick_test.yml EXCLUDE)
install(FILES README.md DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT programs)
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT programs)

# The licence is the owner's to choose. As soon as a file LICENSE lies beside the README, it is installed as Debian wants it.
if(EXISTS ${PROJECT_SOURCE_DIR}/LICENSE)
  install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT programs RENAME copyright)
  set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
endif()

# The programs know their commands, and say them as man pages and for the shells.
set(described ${CMAKE_CURRENT_BINARY_DIR}/described)
install(CODE "
  file(REMOVE_RECURSE \"${described}\")
  foreach(program \"$<TARGET_FILE:tally>\" \"$<TARGET_FILE:tallyd>\")
    execute_process(COMMAND \"\${program}\" --describe-to \"${described}\" COMMAND_ERROR_IS_FATAL ANY)
  endforeach()" COMPONENT programs)
install(DIRECTORY ${described}/man/ DESTINATION ${CMAKE_INSTALL_MANDIR} COMPONENT programs)
install(DIRECTORY ${described}/bash/ DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions COMPONENT programs)
install(DIRECTORY ${described}/fish/ DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d COMPONENT programs)
# Debian's zsh reads packages' completion from a folder of its own.
install(CODE "
  if(CMAKE_INSTALL_PREFIX MATCHES \"/usr$\" AND EXISTS /etc/debian_version)
    set(folder vendor-completions)
  else()
    set(folder site-functions)
  endif()
  set(folder \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_DATADIR}/zsh/\${folder}\")
  file(INSTALL \"${described}/zsh/\" DESTINATION \"\${folder}\")" COMPONENT programs)

# A node as a service, with a user and a directory of its own.
install(FILES cfg/tallyd.service DESTINATION lib/systemd/system COMPONENT programs)
install(FILES cmake/service/sysusers.conf DESTINATION lib/sysusers.d COMPONENT programs RENAME tallystick.conf)
install(FILES cmake/service/tmpfiles.conf DESTINATION lib/tmpfiles.d COMPONENT programs RENAME tallystick.conf)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME tallystick)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "One trading account, many investors, exact books")
set(CPACK_PACKAGE_DESCRIPTION "Signals say which position they want; every subscription is sized by its own loss, orders are
netted, and fills are split back to the last unit. Every step is in a journal from which all of it can be rebuilt. With backtests
on the same account.")
set(CPACK_PACKAGE_CONTACT "whoever built it <root@localhost>" CACHE STRING "The package's maintainer, with an address")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_CMAKE_PROJECTS "${CMAKE_BINARY_DIR};tallystick;programs;/")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION misc)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "adduser, tzdata, ca-certificates")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "libxgboost0")  # trains models
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/cmake/service/postinst ${PROJECT_SOURCE_DIR}/cmake/service/prerm
                                       ${PROJECT_SOURCE_DIR}/cmake/service/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
