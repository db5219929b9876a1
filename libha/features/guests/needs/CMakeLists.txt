pkg_check_modules(LIBVIRT REQUIRED IMPORTED_TARGET libvirt)
wardom_layer(needs SOURCES host_check.cpp inspection.cpp kernel_facts.cpp
                   libvirt_facts.cpp path_probe.cpp report_json.cpp
             DEPENDS guestxml json proc LIBRARIES PkgConfig::LIBVIRT Threads::Threads)
