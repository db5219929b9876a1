# What wardomd keeps of past recoveries.
wardom_layer(history SOURCES archive.cpp DEPENDS json wire LIBRARIES Threads::Threads)
