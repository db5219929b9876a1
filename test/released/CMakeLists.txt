# Holds the build against what each released commit offered and stored; see README.md.
file(GLOB interfaces RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */interface.json)
foreach(interface ${interfaces})
  cmake_path(GET interface PARENT_PATH commit)
  foreach(part programs daemons)
    add_test(NAME released.${commit}.${part}
             COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py
                     ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${commit})
    set_tests_properties(released.${commit}.${part} PROPERTIES
                         LABELS fast TIMEOUT 120 SKIP_RETURN_CODE 77)
  endforeach()
endforeach()

add_test(NAME released.version
         COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/test_version.py
                 ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} ${PROJECT_VERSION})

pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
add_executable(released-frozen frozen_stores.cpp frozen_wire.cpp)
target_include_directories(released-frozen PRIVATE ${CMAKE_SOURCE_DIR})
target_compile_definitions(released-frozen PRIVATE
                           WARDOM_FROZEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}/frozen")
target_link_libraries(released-frozen PRIVATE wardom_audit wardom_health_model wardom_health_store
                      wardom_migration_log wardom_wire wardom_catch_main PkgConfig::ZSTD)
add_test(NAME released.frozen COMMAND released-frozen)
set_tests_properties(released.version released.frozen PROPERTIES LABELS fast TIMEOUT 120)
