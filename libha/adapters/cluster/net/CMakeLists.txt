wardom_layer(net SOURCES udp_beats.cpp DEPENDS core port LIBRARIES Threads::Threads)
