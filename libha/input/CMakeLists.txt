wardom_layer(input SOURCES csv.cpp text.cpp toml_source.cpp DEPENDS core)
