wardom_layer(text SOURCES csv.cpp table.cpp)
