wardom_layer(health_protocol SOURCES fields.cpp messages.cpp DEPENDS core input json)
