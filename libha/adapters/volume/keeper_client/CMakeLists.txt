wardom_layer(keeper_client
  SOURCES keeper_client.cpp
  DEPENDS core wire port proc
  LIBRARIES Threads::Threads)
