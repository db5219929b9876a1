wardom_layer(watchdog
  SOURCES descriptor_store.cpp fingerprint.cpp lab_watchdog.cpp linux_watchdog.cpp measurement.cpp
          holder.cpp suspend.cpp
  DEPENDS core port proc)
