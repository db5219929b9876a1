# What a Pacemaker resource says about its guest's migrations: for the agent, the importer and wardomd.
wardom_layer(resource_migration SOURCES overrides_json.cpp parameters.cpp uris.cpp virsh_options.cpp
             DEPENDS api core input json)
