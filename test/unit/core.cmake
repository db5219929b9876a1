add_executable(unit-core core/core_bmc_identities.cpp core/core_evidence.cpp core/core_judge.cpp
               core/core_lock.cpp core/core_placement.cpp core/core_parts.cpp core/core_board.cpp
               core/core_by_host.cpp core/core_domain_lock.cpp core/core_proofs.cpp
               core/core_fencing.cpp core/core_operator.cpp core/core_apart.cpp
               core/core_handed_back.cpp core/core_level.cpp core/core_outage.cpp
               core/core_quorum_vote.cpp core/core_telling.cpp core/core_waves.cpp)
target_include_directories(unit-core PRIVATE ${CMAKE_CURRENT_LIST_DIR} ${CMAKE_SOURCE_DIR})
target_link_libraries(unit-core PRIVATE wardom_catalogue wardom_catch_main)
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
    target_link_libraries(${suite} PRIVATE wardom_catalogue wardom_catch_main)
    add_test(NAME unit.core.${folder} COMMAND ${suite})
    set_tests_properties(unit.core.${folder} PROPERTIES LABELS "unit;fast" TIMEOUT 60)
  endif()
  target_sources(${suite} PRIVATE ${file})
endforeach()
