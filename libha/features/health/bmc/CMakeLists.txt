pkg_check_modules(FREEIPMI REQUIRED IMPORTED_TARGET libfreeipmi)
wardom_layer(health_bmc
             SOURCES ipmi_link.cpp ipmi_log.cpp ipmi_sensors.cpp ipmi_source.cpp ipmi_states.cpp
                     own_bmc.cpp parts.cpp redfish_capture.cpp redfish_chassis.cpp redfish_log.cpp
                     redfish_parts.cpp redfish_resources.cpp redfish_source.cpp redfish_walk.cpp
                     sources.cpp
             DEPENDS config core input ipmi json port power proc redfish
             LIBRARIES PkgConfig::FREEIPMI)
