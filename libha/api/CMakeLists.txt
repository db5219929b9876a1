wardom_layer(api SOURCES envelope.cpp error_reply.cpp health.cpp DEPENDS core json)
