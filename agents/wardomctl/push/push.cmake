# `wardomctl config push`, apart from its command line; tests link it too.
add_library(wardom_push STATIC push/bmc_check.cpp push/changes.cpp push/domain_state.cpp
            push/examination.cpp push/key_check.cpp push/local_host.cpp push/messages.cpp
            push/report.cpp push/rollout.cpp push/session.cpp push/step.cpp push/volume_check.cpp)
target_include_directories(wardom_push PUBLIC ${root})
target_link_libraries(wardom_push PUBLIC wardom_config wardom_control_client wardom_corosync_conf
                      wardom_disk wardom_json wardom_remote wardom_text wardom_wire
                      PRIVATE wardom_host_probes wardom_resource_migration wardom_setup)
target_sources(wardomctl PRIVATE push/command.cpp)
target_link_libraries(wardomctl PRIVATE wardom_push)
