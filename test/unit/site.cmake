# The console's views: the whole site from ghosts' cells, and a simulated domain.
add_executable(unit-site features/status/site_owners_test.cpp features/status/site_reader_test.cpp
               features/status/site_views_test.cpp)
target_link_libraries(unit-site PRIVATE wardom_features wardom_ghosts wardom_sim wardom_catch_main)
add_test(NAME unit.site COMMAND unit-site)
set_tests_properties(unit.site PROPERTIES LABELS "unit;fast" TIMEOUT 120)
