wardom_layer(remote SOURCES failure.cpp shell.cpp transport.cpp DEPENDS core proc text)
