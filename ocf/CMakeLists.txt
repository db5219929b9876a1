# Resource agents, and the alert agent. Pacemaker runs one for every guest every few seconds: all
# libraries are linked in where that is possible, and nothing is loaded that is not needed.
find_package(pugixml REQUIRED)
function(wardom_agent name)
  cmake_parse_arguments(AGENT "" "" "SOURCES;DEPENDS" ${ARGN})
  # Only this folder, as cmake/layers.cmake does: libha is seen through the layers that are linked.
  set(root ${CMAKE_BINARY_DIR}/layers/${name})
  file(MAKE_DIRECTORY ${root})
  file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/ocf SYMBOLIC)
  add_executable(${name} ${AGENT_SOURCES})
  target_include_directories(${name} PRIVATE ${root})
  target_compile_definitions(${name} PRIVATE WARDOM_VERSION="${PROJECT_VERSION}")
  list(TRANSFORM AGENT_DEPENDS PREPEND wardom_)
  target_link_libraries(${name} PRIVATE ${AGENT_DEPENDS})
  if(TARGET pugixml::static AND NOT WARDOM_SANITIZE)
    target_link_options(${name} PRIVATE -static)
  endif()
endfunction()

wardom_agent(wardom-ocf-guest
  SOURCES guest_main.cpp agent.cpp guest_agent.cpp guest_metadata.cpp
          guest_migration.cpp guest_note.cpp metadata.cpp
  DEPENDS control_client guestxml proc resource_migration)
wardom_agent(wardom-ocf-hostguard
  SOURCES hostguard_main.cpp agent.cpp hostguard_agent.cpp
          hostguard_metadata.cpp metadata.cpp supervisor.cpp
  DEPENDS config control_client proc)
wardom_agent(wardom-alert SOURCES alert_main.cpp DEPENDS control_client)
