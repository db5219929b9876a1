add_executable(unit-proc base/proc_child.cpp base/proc_forked.cpp base/proc_line_sink.cpp
               base/proc_files.cpp base/proc_process.cpp)
target_link_libraries(unit-proc PRIVATE wardom_proc wardom_catch_main)
add_test(NAME unit.proc COMMAND unit-proc)
set_tests_properties(unit.proc PROPERTIES LABELS "unit;fast" TIMEOUT 60)

add_executable(unit-agent-outlets adapters/agent_outlets_test.cpp)
target_link_libraries(unit-agent-outlets PRIVATE wardom_fence_agent wardom_catch_main)
add_test(NAME unit.agent_outlets COMMAND unit-agent-outlets)
set_tests_properties(unit.agent_outlets PROPERTIES LABELS "unit;fast" TIMEOUT 120)
