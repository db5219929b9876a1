# The disk model's file, and the shipped model, which is compiled in (README.md).
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS disk.model)
file(READ disk.model shipped_model)
configure_file(shipped_model.cpp.in shipped_model.cpp @ONLY)
wardom_layer(health_model
  SOURCES model_choice.cpp model_file.cpp ${CMAKE_CURRENT_BINARY_DIR}/shipped_model.cpp
  DEPENDS core input)
