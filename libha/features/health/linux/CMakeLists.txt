wardom_layer(health_linux
  SOURCES ata.cpp block_devices.cpp diskstats.cpp drive_json.cpp drive_output.cpp drives.cpp edac.cpp
          fields.cpp filesystems.cpp interfaces.cpp kernel_log.cpp kernel_messages.cpp
          kernel_source.cpp kernel_tables.cpp load.cpp network.cpp nvme.cpp pcie.cpp saved.cpp scsi.cpp
          throttle.cpp tree.cpp
  DEPENDS core health_protocol input json port proc)
