# `wardomctl config backup` and `config restore`, apart from their command line.
wardom_layer(backup SOURCES backup_file.cpp restore.cpp DEPENDS config corosync_conf proc rules)
