wardom_layer(json SOURCES json_library.cpp)
