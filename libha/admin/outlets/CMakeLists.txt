# The test that an outlet set feeds its host, and no other.
wardom_layer(outlets SOURCES off_test.cpp DEPENDS config control_client fence_agent json text)
