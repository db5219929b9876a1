wardom_layer(api SOURCES error_reply.cpp DEPENDS core json)
