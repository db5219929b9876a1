wardom_layer(power SOURCES host_power.cpp DEPENDS config core ipmi port redfish)
