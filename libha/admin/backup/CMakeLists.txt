# `wardomctl config backup` and `config restore`, apart from their command line.
wardom_layer(backup SOURCES backup_file.cpp restore.cpp
             DEPENDS api config corosync_conf json policy proc rules)
