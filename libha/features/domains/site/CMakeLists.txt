# All domains of a cluster, as the state volume shows them. For people, but for owners.hpp.
wardom_layer(site
  SOURCES host_trace.cpp keeper_source.cpp locks.cpp owners.cpp picture.cpp problems.cpp
          reader.cpp site_json.cpp whereabouts.cpp
  DEPENDS api catalogue config core input json text wire)
