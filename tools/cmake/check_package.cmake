# Runs before cpack writes a package, and refuses one with unoptimized programs.
file(GLOB_RECURSE programs "${CPACK_TEMPORARY_DIRECTORY}/*/tallyd")
list(FILTER programs INCLUDE REGEX "/bin/tallyd$")
execute_process(COMMAND ${programs} --version OUTPUT_VARIABLE version COMMAND_ERROR_IS_FATAL ANY)
if(version MATCHES unoptimized)
  message(FATAL_ERROR "The programs of this build are unoptimized. Run ./run, and then cpack in build/release.")
endif()
