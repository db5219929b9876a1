wardom_layer(json SOURCES json_library.cpp shapes.cpp DEPENDS core text)
