# Links no library of Ceph: wardom-ceph (agents/ceph) does, and is asked through `helper`.
wardom_layer(ceph SOURCES ceph_stores.cpp helper.cpp mapped_image.cpp messages.cpp own_access.cpp
             DEPENDS config core json port proc text LIBRARIES Threads::Threads)
