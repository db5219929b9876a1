pkg_check_modules(FREEIPMI REQUIRED IMPORTED_TARGET libfreeipmi)
wardom_layer(ipmi SOURCES bmc_session.cpp configured.cpp ipmi_power.cpp
             DEPENDS core config port LIBRARIES PkgConfig::FREEIPMI Threads::Threads)
