# libvirt runs this before every start, so it must be up in a millisecond: all libraries are linked
# in where that is possible.
add_library(wardom_qemu_hook STATIC disk_check.cpp hook.cpp unsent_writes.cpp
            volume_activation.cpp)
target_include_directories(wardom_qemu_hook PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(wardom_qemu_hook PUBLIC wardom_guestdisks wardom_guestxml wardom_proc)

add_executable(wardom-qemu-hook main.cpp)
target_link_libraries(wardom-qemu-hook PRIVATE wardom_qemu_hook)
find_package(pugixml REQUIRED)
if(TARGET pugixml::static AND NOT WARDOM_SANITIZE)
  target_link_options(wardom-qemu-hook PRIVATE -static)
endif()
