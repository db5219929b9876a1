# Which host of wardom.toml each of Corosync's and Pacemaker's nodes is.
wardom_layer(nodes SOURCES node_map.cpp DEPENDS config corosync_conf)
