pkg_check_modules(BLKID REQUIRED IMPORTED_TARGET blkid)

wardom_layer(disk
  SOURCES block_io.cpp cell_reader.cpp cell_store.cpp format.cpp hold.cpp in_flight_list.cpp lane.cpp
          planned_hold.cpp device_stack.cpp survey.cpp twin_writer.cpp volume_file.cpp cell_copies.cpp
  DEPENDS core proc wire
  LIBRARIES PkgConfig::BLKID Threads::Threads)
