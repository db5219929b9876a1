# Requests for history and their answers, without the store: wardomd links this, and no SQLite.
wardom_layer(health_query SOURCES merge.cpp query.cpp DEPENDS api core json)
