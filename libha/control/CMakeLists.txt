wardom_layer(control SOURCES caller.cpp control_server.cpp DEPENDS core json)
