# NFSv4.1 as far as it takes to have a server drop a dead host's locks.
find_package(PkgConfig REQUIRED)
pkg_check_modules(TIRPC REQUIRED IMPORTED_TARGET libtirpc)
wardom_layer(nfs SOURCES connection.cpp lock_release.cpp nfs_servers.cpp own_clients.cpp reply.cpp
                         tcp.cpp
             DEPENDS core port proc LIBRARIES PkgConfig::TIRPC Threads::Threads)
