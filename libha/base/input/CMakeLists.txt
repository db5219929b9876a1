wardom_layer(input SOURCES csv.cpp table_header.cpp text.cpp toml_source.cpp DEPENDS core)
