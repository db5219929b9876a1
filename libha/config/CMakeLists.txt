wardom_layer(config SOURCES access_keys.cpp balance_keys.cpp changed_tables.cpp config.cpp health_keys.cpp migration_keys.cpp nova_keys.cpp own_host.cpp power_device_keys.cpp reader.cpp redfish_keys.cpp secrets.cpp values.cpp
             DEPENDS core input proc)
