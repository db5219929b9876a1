# Carries control requests to the other hosts' daemons, over the ring.
wardom_layer(relay SOURCES relay.cpp DEPENDS control wire)
