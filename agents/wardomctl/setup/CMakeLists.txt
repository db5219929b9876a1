# `wardomctl setup`. Questions and plan touch no host by themselves; tests link them too.
add_library(wardom_setup_plan STATIC bmc_interview.cpp bmc_remedies.cpp cluster.cpp conclusion.cpp config_text.cpp
            dialogue.cpp execution.cpp existing_config.cpp interruption.cpp interview.cpp plan.cpp
            used_slots.cpp volume_copy.cpp volume_rules.cpp)
target_include_directories(wardom_setup_plan PUBLIC ${root})
target_link_libraries(wardom_setup_plan PUBLIC wardom_config wardom_corosync_conf wardom_disk
                      wardom_input wardom_json wardom_resource_migration wardom_text wardom_wire)

add_library(wardom_setup STATIC run.cpp ssh_hosts.cpp host/agent.cpp host/bmc.cpp host/facts.cpp
            host/files.cpp host/services.cpp host/volume.cpp host/volume_users.cpp)
target_compile_definitions(wardom_setup PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
target_link_libraries(wardom_setup PUBLIC wardom_remote
                      PRIVATE wardom_setup_plan wardom_host_probes wardom_disk wardom_guestdisks wardom_power
                              wardom_tls)
