find_package(Threads REQUIRED)
wardom_layer(control_client SOURCES client.cpp control_client.cpp operation.cpp
  DEPENDS api core json proc LIBRARIES Threads::Threads)
