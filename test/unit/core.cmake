add_executable(unit-core core_bmc_identities.cpp core_evidence.cpp core_judge.cpp core_lock.cpp
                         core_placement.cpp core_parts.cpp core_board.cpp core_by_host.cpp
                         core_domain_lock.cpp
                         core_proofs.cpp core_fencing.cpp core_operator.cpp
                         core_apart.cpp core_handed_back.cpp core_level.cpp core_outage.cpp core_quorum_vote.cpp core_telling.cpp core_waves.cpp)
target_include_directories(unit-core PRIVATE ${CMAKE_CURRENT_LIST_DIR} ${CMAKE_SOURCE_DIR})
target_link_libraries(unit-core PRIVATE wardom_core wardom_catch_main)
add_test(NAME unit.core COMMAND unit-core)
set_tests_properties(unit.core PROPERTIES LABELS "unit;fast" TIMEOUT 180)

# One suite for each folder of the core, one file for each class.
file(GLOB_RECURSE class_tests RELATIVE ${CMAKE_CURRENT_LIST_DIR} CONFIGURE_DEPENDS
     ${CMAKE_CURRENT_LIST_DIR}/core/*_test.cpp)
foreach(file ${class_tests})
  string(REGEX REPLACE "^core/([^/]+)/.*" "\\1" folder ${file})
  set(suite unit-core-${folder})
  if(NOT TARGET ${suite})
    add_executable(${suite})
    target_include_directories(${suite} PRIVATE ${CMAKE_CURRENT_LIST_DIR} ${CMAKE_SOURCE_DIR})
    target_link_libraries(${suite} PRIVATE wardom_core wardom_catch_main)
    add_test(NAME unit.core.${folder} COMMAND ${suite})
    set_tests_properties(unit.core.${folder} PROPERTIES LABELS "unit;fast" TIMEOUT 60)
  endif()
  target_sources(${suite} PRIVATE ${file})
endforeach()
