wardom_layer(runtime
  SOURCES device_rounds.cpp key_change.cpp loop.cpp pace.cpp peer_clocks.cpp record_book.cpp
  DEPENDS core wire port)
