find_package(CURL REQUIRED)
find_package(OpenSSL REQUIRED)
wardom_layer(redfish SOURCES documents.cpp https_client.cpp own_chassis.cpp redfish_power.cpp session.cpp
             DEPENDS core json port LIBRARIES CURL::libcurl OpenSSL::SSL Threads::Threads)
