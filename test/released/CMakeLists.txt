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
