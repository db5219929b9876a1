wardom_layer(remote SOURCES failure.cpp request.cpp shell.cpp transport.cpp
             DEPENDS core input json proc text)
target_compile_definitions(wardom_remote PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
