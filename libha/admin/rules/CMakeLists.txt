# `wardomctl guest export` and `guest apply`, apart from their command line.
wardom_layer(rules SOURCES apply.cpp rules_file.cpp
             DEPENDS api config control_client input json policy text)
