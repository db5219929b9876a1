wardom_layer(control_client SOURCES client.cpp control_client.cpp DEPENDS api core json proc)
