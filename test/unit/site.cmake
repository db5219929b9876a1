# The console's views: the whole site from ghosts' cells, and a simulated domain.
add_executable(unit-site site_owners_test.cpp site_reader_test.cpp site_views_test.cpp)
target_link_libraries(unit-site PRIVATE wardom_api wardom_ghosts wardom_sim wardom_catch_main)
add_test(NAME unit.site COMMAND unit-site)
set_tests_properties(unit.site PROPERTIES LABELS "unit;fast" TIMEOUT 120)
