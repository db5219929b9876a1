# `wardomctl quorum` on all hosts of a domain, apart from its command line.
wardom_layer(quorum_rollout SOURCES device_change.cpp
             DEPENDS control_client corosync_conf json proc text)
