find_package(pugixml REQUIRED)
wardom_layer(fence_agent SOURCES agent.cpp agent_outlets.cpp blocking_outlets.cpp device_check.cpp
             DEPENDS config core input port proc LIBRARIES pugixml::pugixml Threads::Threads)
