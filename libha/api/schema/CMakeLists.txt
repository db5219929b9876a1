wardom_layer(schema SOURCES schema.cpp DEPENDS api json policy)
