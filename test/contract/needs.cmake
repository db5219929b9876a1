add_executable(contract-needs needs_libvirt.cpp)
target_link_libraries(contract-needs PRIVATE wardom_needs Catch2::Catch2 Threads::Threads)
target_compile_options(contract-needs PRIVATE -O0)
target_compile_definitions(contract-needs PRIVATE WARDOM_HOOK="$<TARGET_FILE:wardom-qemu-hook>")
add_dependencies(contract-needs wardom-qemu-hook)
add_test(NAME contract-needs COMMAND contract-needs)
set_tests_properties(contract-needs PROPERTIES LABELS contract TIMEOUT 120
                     SKIP_REGULAR_EXPRESSION "SKIPPED:")

add_executable(contract-preflight preflight_libvirt.cpp)
target_link_libraries(contract-preflight PRIVATE wardom_preflight Catch2::Catch2 Threads::Threads)
target_compile_options(contract-preflight PRIVATE -O0)
target_compile_definitions(contract-preflight PRIVATE WARDOM_HOOK="$<TARGET_FILE:wardom-qemu-hook>")
add_dependencies(contract-preflight wardom-qemu-hook)
add_test(NAME contract-preflight COMMAND contract-preflight)
set_tests_properties(contract-preflight PROPERTIES LABELS contract TIMEOUT 240
                     SKIP_REGULAR_EXPRESSION "SKIPPED:")
