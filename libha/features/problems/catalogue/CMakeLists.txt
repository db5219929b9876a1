# The words of all problems, which are compiled in, and how a problem is put into them.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS problems.toml)
file(READ problems.toml shipped_text)
configure_file(shipped.cpp.in shipped.cpp @ONLY)
wardom_layer(catalogue
  SOURCES catalogue.cpp speaker.cpp wording.cpp ${CMAKE_CURRENT_BINARY_DIR}/shipped.cpp
  DEPENDS config core input text wire)
