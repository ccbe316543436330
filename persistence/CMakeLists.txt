# Atomic and durable writes, which lib/files uses too.
tally_library(atomic_file "atomic_file.cpp open_file.cpp")

# The consensus library is pure: it uses no RocksDB, CAF or threads.
if(BUILDS_consensus)
  tally_library(consensus "consensus/*.cpp" sha256.cpp)
  target_link_libraries(tally_consensus PUBLIC OpenSSL::Crypto)
endif()

# test_cluster_mutations replaces these sources with a build that has injected defects, so they need their own unity translation
# unit.
glob_sources(sources_with_defects log_format.cpp log_walk.cpp write_round.cpp replication/opened_shard.cpp replication/replica.cpp
             replication/replica_history.cpp replication/unchained.cpp replication/stored_group.cpp)
set(persistence_sources_with_defects ${sources_with_defects} PARENT_SCOPE)

if(BUILDS_persistence)
  tally_library(persistence "*.cpp replication/*.cpp tape/*.cpp" EXCEPT ${sources_with_defects})
  add_library_unit(tally_persistence replaceable "${sources_with_defects}" "")
  target_link_libraries(tally_persistence PUBLIC tally_messages tally_atomic_file tally_consensus RocksDB::rocksdb OpenSSL::Crypto
                                                 spdlog::spdlog ${ZSTD_LIBRARY} Threads::Threads)
  precompiled_header(messages tally_persistence)
endif()
