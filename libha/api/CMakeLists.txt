wardom_layer(api SOURCES envelope.cpp error_reply.cpp DEPENDS core json)
