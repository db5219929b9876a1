wardom_layer(health_protocol SOURCES messages.cpp plain_text.cpp DEPENDS api core input json)
