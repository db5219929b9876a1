wardom_layer(corosync_conf SOURCES device_file.cpp device_section.cpp node_list.cpp
             DEPENDS core input proc)
