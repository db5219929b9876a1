# `wardomctl guest export` and `guest apply`, apart from their command line.
wardom_layer(rules SOURCES apply.cpp rules_file.cpp DEPENDS config control_client input json policy text)
