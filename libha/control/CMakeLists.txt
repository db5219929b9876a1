find_package(Threads REQUIRED)
wardom_layer(control
  SOURCES caller.cpp control_server.cpp identities.cpp refusal_tally.cpp request_line.cpp
          user_connection.cpp user_limiter.cpp user_server.cpp
  DEPENDS api core json proc
  LIBRARIES Threads::Threads)
